// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.group;

import io.carillon.wsrep.Gtid;
import java.util.UUID;

/**
 * Is told when acknowledged entries may be lost (docs/internals/ring.md, section 12). The calls come from within the ring: the listener may
 * read the log, and must not call the group. What it keeps must be durable when it returns; if it throws, the member stops and loses
 * nothing.
 */
public interface LossListener {
    /** For members whose entries nobody needs to keep. */
    LossListener NOBODY = new LossListener() { };

    /**
     * The group's history lacks the entries of this log after {@code afterSeqno}, which may have been acknowledged; those up to {@code
     * stableSeqno} were. The log is cut or replaced after this call, so the owner saves them before it returns. Later rings may repeat it.
     */
    default void abandoning(final long afterSeqno, final long stableSeqno, final String why) {
    }

    /** As {@link #abandoning}, where the group is not known to lack the entries: they are saved, and no loss is reported. */
    default void settingAside(final long afterSeqno, final long stableSeqno) {
    }

    /** The group is founded anew behind {@code seqno}, for {@code reason}, and entries after that may have been acknowledged. */
    default void mayHaveLost(final long seqno, final String reason) {
    }

    /** The server has applied up to {@code appliedSeqno}, the log ends with {@code loggedSeqno}, and the group may lack the rest. */
    default void serverAhead(final long loggedSeqno, final long appliedSeqno) {
    }

    /** A snapshot of {@code group} is about to replace the server's databases, which are at {@code data} in another history. */
    default void superseded(final Gtid data, final UUID group) {
    }

    /** The history of the linked peer {@code name} has other stable entries than this member's after {@code forkSeqno}. */
    default void diverged(final String name, final long forkSeqno) {
    }
}
