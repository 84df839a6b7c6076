// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.replicator.delivery;

import io.carillon.certification.Verdict;
import io.carillon.certification.VerdictWindow;
import io.carillon.certification.log.LoggedView;
import io.carillon.certification.log.VerdictJournal;
import io.carillon.group.LogEntry;
import org.jspecify.annotations.Nullable;

/** Enters into the {@link VerdictJournal} what delivery knows for certain, so that the journals of all members agree. */
public final class JournalWriter {
    /** The certification window is so many times as long as the longest distance in the journal. */
    private static final int DISTANCE_DIVISOR = 16;

    private final VerdictJournal journal;
    private final int distanceMax;
    /** The view in force at the place of delivery; null while it is unknown. */
    private @Nullable LoggedView view;
    private long exactFrom;

    public JournalWriter(final VerdictJournal journal, final int window) {
        this.journal = journal;
        distanceMax = window / DISTANCE_DIVISOR;
    }

    /**
     * Delivery starts after {@code seqno}, and takes all write sets before the {@code known} verdicts for lost. So the first of the known
     * ones miss dependencies, too.
     */
    void start(final long seqno, final @Nullable VerdictWindow known) {
        view = null;
        exactFrom = known == null || known.first() <= seqno + 1 ? seqno + 1 : known.first() + distanceMax;
    }

    /** Tells whether delivery has met no view since its start. */
    public boolean lacksView() {
        return view == null;
    }

    /** This VIEW entry is the last one before the place of delivery. */
    public void viewInForce(final LogEntry entry) {
        view = LoggedView.of(entry);
    }

    void view(final LogEntry entry) {
        final LoggedView next = LoggedView.of(entry);
        view = next;
        if (prepareFor(entry.seqno)) {
            journal.view(next);
            journal.add(entry.seqno, entry.index, entry.epoch, 1);
        }
    }

    void writeSet(final LogEntry entry, final Verdict verdict) {
        if (prepareFor(entry.seqno)) {
            journal.add(entry.seqno, entry.index, entry.epoch,
                verdict.commits() ? (int) Math.min(distanceMax, entry.seqno - verdict.needs) : VerdictJournal.LOST);
        }
    }

    /** Tells whether {@code seqno} is to be added. A journal that ends earlier, as before a snapshot, begins anew. */
    private boolean prepareFor(final long seqno) {
        if (seqno < exactFrom || seqno <= journal.lastSeqno()) {
            return false;
        }
        if (journal.isEmpty() || seqno > journal.lastSeqno() + 1) {
            journal.clear();
            if (view == null) {
                return false;
            }
            journal.view(view);
        }
        return true;
    }
}
