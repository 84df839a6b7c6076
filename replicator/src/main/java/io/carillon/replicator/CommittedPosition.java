// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.replicator;

import io.carillon.replicator.delivery.Delivery;
import io.carillon.replicator.message.Control;
import io.carillon.replicator.submission.SubmissionQueue;
import io.carillon.wsrep.NodePhase;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * How far this node has committed, said to the others; and, from what all of them said, up to where nobody needs the log
 * and the certification index any more.
 */
final class CommittedPosition {
    private static final Logger LOG = LoggerFactory.getLogger(CommittedPosition.class);
    private static final long TELL_NS = 1_000_000_000L;
    /** Write sets released after which the position is told at once. */
    private static final int TELL_STEP = 128;

    private final ReplicatorContext node;
    private final Delivery delivery;
    private final LogRetention retention;
    private final LongSupplier verdictsKept;
    private final Padding padding;
    private long tickNs;
    private long told = -1;

    /** {@code verdictsKept}: seqno up to which verdicts are kept for the next start. */
    CommittedPosition(final ReplicatorContext node, final Delivery delivery, final LogRetention retention,
        final LongSupplier verdictsKept, final Padding padding) {
        this.node = node;
        this.delivery = delivery;
        this.retention = retention;
        this.verdictsKept = verdictsKept;
        this.padding = padding;
    }

    /** The node connects: nobody knows how far it is. */
    void begin() {
        told = -1;
        padding.aimBehind(-1);
    }

    /** The application has committed everything up to {@code released}; if that is not stable, it speaks of another group's numbers. */
    void released(final long released) {
        if (released > node.progress.released && released <= node.progress.stableSeqno) {
            node.progress.released = released;
        }
        // Galera's index reaches back to what some member has not committed; so do dependencies here, for the same averages.
        delivery.certifier().committed(releasedByAll());
    }

    /** Who joins has no part in what the group says, and is behind it: what it applies then may go side by side, too. */
    private long releasedByAll() {
        return Math.min(node.progress.released, node.state.releasedByAll(node.progress.released));
    }

    /** Tells the others if much was committed since the last time. */
    void tellStep() {
        if (node.isActive() && (node.progress.released - told >= TELL_STEP || node.failures.awaitPosition(told))) {
            tell();
        }
        padding.send();
    }

    private void tell() {
        told = node.progress.released;
        node.send(new Control.Position(node.progress.released), SubmissionQueue.NOBODY);
    }

    /** From time to time tells the others, and purges. */
    void tick(final long nowNs) {
        if (node.isActive() && node.failures.awaitPosition(told)) {
            tell();
        }
        padding.send();
        if (nowNs - tickNs < TELL_NS) {
            return;
        }
        tickNs = nowNs;
        purge();
        if (node.isActive() && node.progress.released > told) {
            tell();
        }
    }

    private void purge() {
        if (delivery.isStarted() && node.lifecycle.is(NodePhase.FEEDING)) {
            // The fragments of a write set lie at most a window before it.
            final long archived = node.archive.neededFrom() - node.config.certifier().window() - 1;
            // At the end of an open DDL statement its outcome is searched for from its entry on.
            final long complete = Math.min(releasedByAll(), node.progress.complete());
            purgeUpTo(Math.min(complete, archived));
            if (retention.isAlmostFull()) {
                // What the server of another member in sync has not committed is in that member's own log.
                final long released = Math.min(node.progress.released, node.state.releasedByLate(node.progress.released));
                purgeUpTo(Math.min(released, archived));
                if (archived < released && retention.isAlmostFull()) {
                    purgeUnarchived(released);
                }
            }
            final long index = indexToPurge(Math.min(complete, node.archive.neededFrom()));
            padding.aimBehind(index > 0 ? retention.surplusUpTo(index) : -1);
        }
        node.logIsAlmostFull = retention.isAlmostFull();
    }

    /** A gap in the archive is better than a node that stops on a full disk. */
    private void purgeUnarchived(final long released) {
        final long before = node.readable.firstSeqno();
        purgeUpTo(released);
        if (before <= node.archive.stored() && node.readable.firstSeqno() > node.archive.stored()) {
            LOG.warn("The log drops write sets after seqno {} that are not archived, because its disk is almost full. Unless another node"
                + " keeps them, the backup gets a gap", node.archive.stored());
        }
    }

    private void purgeUpTo(final long released) {
        // When all nodes died, nobody has the verdicts in memory: those in the file, older than what is delivered, must be enough.
        final long kept = Math.min(delivery.seqno(), verdictsKept.getAsLong());
        // The fragments of what may still commit are within the two windows.
        final long index = indexToPurge(Math.min(released, kept - 2L * node.config.certifier().window()));
        if (index >= 0) {
            retention.purge(index);
        }
    }

    /** Up to where the log can go if nothing up to {@code seqno} is needed; -1 if that is nothing. */
    private long indexToPurge(final long seqno) {
        // A restart asks for majorities of the configurations that its log holds: the latest has to be in it.
        final long configured = node.state.view() == null ? 0 : node.state.view().index();
        final long index = seqno > 0 ? node.log().indexOfSeqno(seqno) : -1;
        return index > 0 ? Math.min(index, configured - 1) : -1;
    }
}
