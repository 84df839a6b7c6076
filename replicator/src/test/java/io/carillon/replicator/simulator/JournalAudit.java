// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.replicator.simulator;

import io.carillon.certification.log.JournalReader;
import io.carillon.certification.log.VerdictJournal;
import io.carillon.group.Check;
import io.carillon.replicator.CommandRefusedException;
import io.carillon.replicator.LogReach;
import io.carillon.replicator.Replicator;
import java.io.IOException;

/** Reads the nodes' journals of verdicts as another process would, and holds them against the {@link ReferenceOrder}. */
final class JournalAudit {
    private final ReferenceOrder order;
    private final int distanceMax;
    private long winners;
    private long losers;

    JournalAudit(final SimulatedNodes nodes) {
        order = nodes.order();
        distanceMax = nodes.config(0).certifier().window() / 16;
    }

    /** Checks all that the node offers. Returns the last seqno of that, or -1. */
    long check(final Replicator replicator, final NodeFiles files) {
        final LogReach reach;
        try {
            reach = replicator.readableLog().publish();
        } catch (final CommandRefusedException hasNotJoined) {
            return -1;
        }
        try (JournalReader journal = files.journalReader(reach.extent())) {
            long view = reach.firstSeqno();
            for (long seqno = reach.firstSeqno(); seqno <= reach.settledSeqno(); seqno++) {
                final ReferenceOrder.Step step = order.at(seqno);
                view = step.writes() ? view : seqno;
                while (order.at(view).writes()) {
                    view--;
                }
                Check.that(journal.viewAt(seqno).entry().seqno == view, "the journal has the view in force (seqno, view)", seqno, view);
                if (step.writes()) {
                    checkVerdict(seqno, step, journal.distanceOf(seqno));
                }
            }
        } catch (final IOException e) {
            throw new IllegalStateException("the journal is readable as far as the node says: " + e, e);
        }
        return reach.firstSeqno() <= reach.settledSeqno() ? reach.settledSeqno() : -1;
    }

    private void checkVerdict(final long seqno, final ReferenceOrder.Step step, final int distance) {
        final long expected = step.commits() ? Math.min(distanceMax, seqno - step.dependsOn()) : VerdictJournal.LOST;
        Check.that(distance == expected, "the journal has the verdict of the rules (seqno, distance)", seqno, distance);
        winners += step.commits() ? 1 : 0;
        losers += step.commits() ? 0 : 1;
    }

    boolean hasMetBothVerdicts() {
        return winners > 0 && losers > 0;
    }
}
