// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.group.simulator;

import io.carillon.group.EntryKind;
import io.carillon.group.MemberId;
import io.carillon.group.MemoryLog;
import io.carillon.group.ring.RingState;
import io.carillon.group.simulator.WriteLedger.History;
import java.util.List;
import java.util.UUID;
import java.util.function.Consumer;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/** All that a machine of an {@link OldStateRun} keeps, so that it can be copied: the log, the node's state, and its server's data. */
final class MachineDisk extends MemoryLog {
    /** Null before the first start. */
    RingState state;
    /** False after a loss of power: the node cannot prove its log. */
    boolean isProven = true;
    /** The group that the server's data is of; null if the data has no position. */
    UUID dataGroup;
    History data;

    private final WriteLedger ledger;
    private final Consumer<List<History>> dropped;

    /** {@code dropped} is told of the entries that the ring has cut or replaced. */
    MachineDisk(final WriteLedger ledger, final Consumer<List<History>> dropped) {
        this.ledger = ledger;
        this.dropped = dropped;
    }

    /** An image of the disk. */
    MachineDisk copy() {
        final MachineDisk copy = new MachineDisk(ledger, dropped);
        copy.reset(baseIndex(), baseSeqno(), epochAt(baseIndex()));
        for (final Held held : entries()) {
            copy.append(held.index(), held.seqno(), held.epoch(), held.origin().msb(), held.origin().lsb(), held.originSeq(), held.kind(),
                new UnsafeBuffer(held.payload()), 0, held.payload().length);
        }
        copy.state = state;
        copy.isProven = isProven;
        copy.dataGroup = dataGroup;
        copy.data = data;
        return copy;
    }

    /** The machine lost its power, and the log up to {@code lost} write sets at its end. Configurations are always synced. */
    void losePower(final int lost) {
        isProven = false;
        for (int nth = 0; nth < lost && !entries().isEmpty() && entries().getLast().kind() == EntryKind.WRITE_SET; nth++) {
            super.truncateAfter(endIndex() - 1);
        }
    }

    /** The state with which a process begins, as {@code NodeStateFile} makes it; {@code fresh} is its id if it cannot keep the old one. */
    RingState open(final MemberId fresh) {
        if (state == null) {
            state = RingState.fresh(fresh);
        } else if (!isProven) {
            state = new RingState(fresh, 0, Math.min(state.stableIndex(), endIndex()), state.awaited(), 0, false,
                state.former().equals(MemberId.NONE) ? state.self() : state.former());
        }
        isProven = true;
        return state;
    }

    /** The history of the log's last entry that takes a seqno; null if it holds none. */
    History end() {
        return entries().reversed().stream().filter(held -> held.kind().counts()).findFirst().map(ledger::of).orElse(null);
    }

    /** All entries after that seqno. The search begins at the end, because a machine asks after every packet. */
    List<Held> entriesAfter(final long seqno) {
        final List<Held> entries = entries();
        int first = entries.size();
        while (first > 0 && entries.get(first - 1).seqno() > seqno) {
            first--;
        }
        return entries.subList(first, entries.size());
    }

    /** The entries after that seqno that take one. */
    List<History> after(final long seqno) {
        return entries().stream().filter(held -> held.kind().counts() && held.seqno() > seqno).map(ledger::of).toList();
    }

    /** Tells whether the log's history or the server's data has {@code write}. */
    boolean has(final History write) {
        return History.has(data, write) || History.has(end(), write);
    }

    @Override
    public void append(final long index, final long seqno, final long epoch, final long originMsb, final long originLsb,
        final long originSeq, final EntryKind kind, final DirectBuffer payload, final int offset, final int length) {
        final History before = end();
        super.append(index, seqno, epoch, originMsb, originLsb, originSeq, kind, payload, offset, length);
        if (kind.counts()) {
            // A log that begins behind its server's data continues the history of that data.
            final boolean continuesData = before == null && ledger.of(entries().getLast()) == null;
            ledger.appended(entries().getLast(), continuesData ? data : before);
        }
    }

    @Override
    public void truncateAfter(final long index) {
        final List<History> cut = entries().stream().filter(held -> held.kind().counts() && held.index() > index).map(ledger::of).toList();
        super.truncateAfter(index);
        dropped.accept(cut);
    }

    @Override
    public void reset(final long index, final long seqno, final long epoch) {
        final List<History> all = after(-1);
        super.reset(index, seqno, epoch);
        dropped.accept(all);
    }
}
