// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.backup.restore;

import io.carillon.backup.feed.Branch;
import io.carillon.backup.repository.BaseManifest;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** How far a restore is. {@link RestoreDirectory} keeps these fields as JSON (docs/internals/formats.md). */
final class RestoreState {
    static final int VERSION = 1;

    /** What the data is worth if the restore is killed now. */
    enum Phase {
        /** Nothing. */
        UNPACKING,
        /** It is exactly at {@link #position}. Only MySQL's base may be further, which its server says. */
        STOPPED,
        /** The storage engine knows its position. */
        APPLYING,
        /** Nothing, because DDL does not commit together with the position. */
        CHANGING,
        /** It is at its target, and only the restore's files are left to remove. */
        COMPLETE
    }

    int version = VERSION;
    Phase phase = Phase.UNPACKING;
    RestoreRequest.@Nullable Setup setup;
    @Nullable BaseManifest base;
    /** The branch of the data's last view. */
    @Nullable Branch branch;
    /** The version of write sets in the view with which the server has last started. */
    int protocol;
    boolean isStandby;
    String targetText = "";
    /** What a time in {@link #targetText} has meant. */
    long targetMs;
    long position;
    /** The time of the last mark that was read, or 0. */
    long clockMs;
    /** An engine that recovers a position below this seqno has lost DDL, or would repeat it. */
    long floor;
    /** The directory of the server's sockets, by which a server that has outlived its restore is found. */
    String runtime = "";
    Set<Long> accepted = new TreeSet<>();
    Set<Long> skipped = new TreeSet<>();
    /** The latest DDL statements that have failed both here and in the cluster. */
    List<Long> failedDdl = new ArrayList<>();
    /** DDL that has failed here, while the archive has not shown the same for the cluster. */
    FeedNews.@Nullable ApplyFailure unconfirmed;
    /** For how much more of the archive's time the failure of DDL that has run here may still be recorded. */
    long watchMs;

    static RestoreState of(final BaseManifest base, final Set<Long> skipped) throws RestoreHalt {
        for (final long seqno : skipped) {
            if (seqno <= base.facts().consistentSeqno()) {
                throw new RestoreHalt("the base " + base.id() + " has seqno " + seqno + " already. Leave out --skip, or name an earlier "
                    + "base with --base");
            }
        }
        final RestoreState state = new RestoreState();
        state.skipped.addAll(skipped);
        state.base = base;
        state.branch = base.branch();
        state.position = base.facts().seqno();
        state.floor = state.position;
        return state;
    }

    BaseManifest base() {
        return Objects.requireNonNull(base);
    }

    Branch branch() {
        return Objects.requireNonNull(branch);
    }
}
