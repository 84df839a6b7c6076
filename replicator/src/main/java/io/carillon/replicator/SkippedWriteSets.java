// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.replicator;

import io.carillon.group.EntryKind;
import io.carillon.group.LogEntry;
import io.carillon.replicator.members.Votes;
import io.carillon.replicator.message.Control;
import io.carillon.wsrep.WriteSetFlags;
import io.carillon.wsrep.WriteSetLayout;
import java.nio.ByteOrder;
import java.util.function.LongConsumer;

/**
 * The write sets that members of release 1.0.0 have skipped because most servers could not apply them. This release skips none.
 *
 * <p>Such a member first orders a <b>record</b> of that, a {@link Control.VoteResult} with {@link Votes#SKIPS}. So the log tells who has
 * skipped what, also to a node that was down during the vote or has been upgraded since.
 */
final class SkippedWriteSets {
    private static final long NONE = -1;

    private final ReplicatorContext node;
    private final LogEntry entry = new LogEntry();
    private LongConsumer reportLoss = seqno -> { };

    SkippedWriteSets(final ReplicatorContext node) {
        this.node = node;
    }

    /** Sets who saves and reports a write set that the others go on without. */
    void reportLossTo(final LongConsumer listener) {
        reportLoss = listener;
    }

    /**
     * Most servers have failed alike at {@code seqno}, and go on without it. Its origin has committed a transaction in any case, but DDL
     * only if it has succeeded there.
     */
    void outvoted(final long seqno, final boolean hasSucceededHere) {
        final long index = node.log().indexOfSeqno(seqno);
        if (index < 0 || !node.log().read(index, entry) || entry.kind != EntryKind.WRITE_SET) {
            return;
        }
        final int flags = entry.payload.getInt(WriteSetLayout.FLAGS_OFFSET, ByteOrder.LITTLE_ENDIAN);
        final boolean isCommitted = (flags & WriteSetFlags.ISOLATION) != 0 ? hasSucceededHere && node.isOwn(entry)
            : (flags & WriteSetFlags.TRX_END) != 0 && (flags & WriteSetFlags.ROLLBACK) == 0;
        if (isCommitted) {
            reportLoss.accept(seqno);
        }
    }

    /** Tells whether the log says that this node has skipped {@code seqno}. */
    boolean isRecordedHere(final long seqno) {
        return find(seqno, true) != NONE;
    }

    /** Tells whether the entry {@code index} is the first record for {@code seqno}. */
    boolean isFirstRecord(final long index, final long seqno) {
        return find(seqno, false) == index;
    }

    /** The index of the first stable record. May read all of the log after the write set. */
    private long find(final long seqno, final boolean onlyOwn) {
        final Control record = new Control.VoteResult(seqno, Votes.SKIPS);
        long index = node.log().indexOfSeqno(seqno);
        while (index >= 0 && ++index <= node.progress.stateCursor && node.log().read(index, entry)) {
            if (entry.kind == EntryKind.CONTROL && (!onlyOwn || node.isOwn(entry))
                && record.equals(node.codec.decode(record.since(), entry.payload, 0, entry.payload.capacity()))) {
                return index;
            }
        }
        return NONE;
    }
}
