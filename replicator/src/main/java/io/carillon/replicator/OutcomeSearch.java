// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.replicator;

import io.carillon.certification.Origin;
import io.carillon.group.EntryKind;
import io.carillon.group.LogEntry;
import io.carillon.group.MemberId;
import io.carillon.replicator.message.Control;
import io.carillon.wsrep.DdlOutcome;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * Looks for the first outcome of one DDL statement in the stable log. That outcome is the group's. Delivery cannot bring it, because a
 * server that waits for it takes only so many further write sets.
 */
final class OutcomeSearch {
    private static final int ENTRIES_PER_PASS = 4096;

    private final ReplicatorContext node;
    private final long seqno;
    private final LogEntry entry = new LogEntry();
    private final Origin sender = new Origin();
    private MemberId origin = MemberId.NONE;
    /** Index of the last entry that was read; -1: not even the statement. */
    private long searched = -1;

    OutcomeSearch(final ReplicatorContext node, final long seqno) {
        this.node = node;
        this.seqno = seqno;
    }

    /** Reads on. Null: there is no outcome so far. */
    @Nullable DdlOutcome next() {
        if (searched < 0) {
            final long index = node.log().indexOfSeqno(seqno);
            if (index < 0 || !node.log().read(index, entry) || entry.kind != EntryKind.WRITE_SET || !sender.read(entry.payload)) {
                return DdlOutcome.unknown(seqno); // The node has begun its log anew since.
            }
            origin = new MemberId(entry.originMsb, entry.originLsb);
            searched = index;
        }
        for (int left = ENTRIES_PER_PASS; left > 0 && !isAtEnd(); left--) {
            if (node.log().read(++searched, entry) && entry.kind == EntryKind.CONTROL
                && node.codec.decode(Control.Outcome.SINCE, entry.payload, 0, entry.payload.capacity())
                    instanceof Control.Outcome(DdlOutcome found) && found.seqno() == seqno) {
                return found;
            }
        }
        return null;
    }

    boolean isAtEnd() {
        return searched >= node.progress.stateCursor;
    }

    /** The member that has sent the statement; known after {@link #next}. */
    MemberId origin() {
        return origin;
    }

    /** The session of the server that has sent the statement; known after {@link #next}. */
    UUID session() {
        return new UUID(sender.sessionMsb, sender.sessionLsb);
    }
}
