// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.replicator;

import io.carillon.certification.log.LogExtent;
import io.carillon.certification.log.VerdictJournal;
import io.carillon.certification.log.WriteSetLog;
import io.carillon.group.LogEntry;
import io.carillon.replicator.delivery.Delivery;
import io.carillon.replicator.delivery.JournalWriter;
import io.carillon.replicator.members.MemberState;
import io.carillon.wsrep.NodePhase;
import org.jspecify.annotations.Nullable;

/** Keeps the journal of verdicts up to date, and says which part of the log other processes may read. */
public final class ReadableLog {
    /** The value of {@link #firstSeqno} while nothing can be read. */
    public static final long NOTHING = Long.MAX_VALUE;

    private record Parts(WriteSetLog log, Delivery delivery, JournalWriter writer) {
    }

    private final ReplicatorContext node;
    private final LogEntry entry = new LogEntry();
    /** Null for a log without files. */
    private @Nullable Parts parts;
    private long settled = -1;
    private long settledEdition;

    ReadableLog(final ReplicatorContext node) {
        this.node = node;
    }

    void attach(final WriteSetLog log, final Delivery delivery) {
        final JournalWriter writer = new JournalWriter(log.journal(), node.config.certifier().window());
        delivery.journal(writer);
        parts = new Parts(log, delivery, writer);
    }

    /** After a long snapshot, delivery starts behind the last view. The journal cannot begin without that view. */
    void beforeDelivery() {
        final long index = node.state.lastViewEntry();
        if (parts != null && parts.writer.lacksView() && isFed() && index <= parts.delivery.cursor()
            && parts.delivery.cursor() <= node.progress.stateCursor && parts.log.read(index, entry)) {
            parts.writer.viewInForce(entry);
        }
    }

    /** Called before the node stores the verdicts from which it would restart. */
    void keep() {
        if (parts != null) {
            parts.log.journal().keep();
        }
    }

    /** The first seqno from which the log can be read, or {@link #NOTHING}. */
    public long firstSeqno() {
        if (parts == null || parts.log.journal().isEmpty()) {
            return NOTHING;
        }
        final WriteSetLog log = parts.log;
        // The fragments of a write set begin less than a window before it. Nothing was ordered before a base of epoch 0.
        final int margin = log.epochAt(log.baseIndex()) == 0 ? 1 : node.config.certifier().window();
        final long first = Math.max(log.journal().firstSeqno(), log.baseSeqno() + margin);
        return first <= log.journal().lastSeqno() ? first : NOTHING;
    }

    /** Writes log and journal to the operating system, and says how far they may be read. */
    public LogReach publish() throws CommandRefusedException {
        if (parts == null || !isFed()) {
            throw new CommandRefusedException("this node's log cannot be read while the node has not joined its cluster. 'carillon status'"
                + " shows what it waits for");
        }
        final VerdictJournal journal = parts.log.journal();
        final LogExtent extent = parts.log.publish(Math.max(node.progress.stateCursor, journal.lastIndex()));
        final boolean maySkip = node.local.isStockMySql() || node.state.members().stream().anyMatch(MemberState::isStockMySql);
        final long decided = maySkip && node.ballot.isInUse() ? Math.min(committedByMost(), node.ballot.firstOpenSeqno() - 1)
            : journal.lastSeqno();
        settled = extent.edition() == settledEdition ? Math.max(settled, decided) : decided;
        settledEdition = extent.edition();
        return new LogReach(extent, Math.min(firstSeqno(), journal.lastSeqno() + 1), Math.min(settled, journal.lastSeqno()),
            journal.lastSeqno(), parts.delivery.position(), maySkip);
    }

    /** Tells whether the server is fed, and the group's state is that of this membership. */
    private boolean isFed() {
        return node.lifecycle.is(NodePhase.FEEDING) && node.state.lastViewEntry() >= node.lifecycle.primarySince;
    }

    /**
     * The last seqno that more than half of the members have committed who would vote on skipping it. A member that skips a write set
     * orders a record of that before it reports the seqno.
     */
    private long committedByMost() {
        final long[] committed = node.state.members().stream().filter(member -> member.hasData() || member.isEntering())
            .mapToLong(member -> member.hasData() ? member.released() : -1).sorted().toArray();
        return committed.length == 0 ? -1 : committed[(committed.length - 1) / 2];
    }
}
