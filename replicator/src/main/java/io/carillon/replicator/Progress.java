// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.replicator;

import io.carillon.group.MemberId;
import io.carillon.wsrep.Gtid;

/** How far the order, this node and its application are. */
final class Progress {
    /** Where the application's data is while it is not fed: what the next membership starts from. */
    Gtid position = Gtid.UNDEFINED;
    /** Every seqno up to it is committed by the application; -1 none. */
    long released = -1;
    /** A DDL statement that counts as released although it still runs, so that later write sets pass it; -1: none. */
    long openDdl = -1;
    /** Whose data the application began with in this membership, up to which seqno; -1: its own. */
    MemberId copiedFrom = MemberId.NONE;
    long copiedThrough = -1;
    /** What the application must have committed for this node to be in step with the group; -1: not known yet. */
    long inStepAt = -1;
    /** Write sets that the application received and has not applied. */
    int queueLength;
    long stableIndex;
    /** Last entry that {@link StableCursor} took, and the seqno there. */
    long stateCursor;
    long stableSeqno;
    /** Index of the last entry that was certified and delivered, as of the last timer. */
    long delivered;

    /** Tells whether the application has its result of {@code seqno}. */
    boolean hasEnded(final long seqno) {
        return released >= seqno && seqno != openDdl;
    }

    /** The application's data has the effect of every seqno up to this one. */
    long complete() {
        return openDdl < 0 ? released : Math.min(released, openDdl - 1);
    }
}
