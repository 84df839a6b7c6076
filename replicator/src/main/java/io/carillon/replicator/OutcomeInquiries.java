// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.replicator;

import io.carillon.certification.Origin;
import io.carillon.certification.VerdictWindow;
import io.carillon.certification.WriteSetFlyweight;
import io.carillon.group.EntryKind;
import io.carillon.group.LogEntry;
import io.carillon.replicator.delivery.Delivery;
import io.carillon.replicator.message.Control;
import io.carillon.wsrep.WriteSetFlags;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Set;
import java.util.UUID;

/**
 * Who lost a server in the middle of a COMMIT asks what became of it. The log has each write set with its server and connection, and the
 * certifier's window has the verdicts. The answer waits until a fence for the connections holds, and is read in steps.
 */
final class OutcomeInquiries {
    /** Entries read in one pass of the engine: a tenth of a millisecond. */
    private static final int STEP = 256;
    private static final int OPEN_MAX = 256;
    private static final long NOT_YET = Long.MAX_VALUE;

    private static final class Inquiry {
        final Control.Fence fence;
        final Set<Long> connections;
        long after;
        final long deadlineNs;
        final OutcomeAnswer answer;
        final List<WriteSetOutcomes.Outcome> found = new ArrayList<>();
        /** Index of the view in which the fence was sent; it may be lost with that. */
        long sentIn = -1;
        /** Index from which the fence holds. */
        long holdsFrom = NOT_YET;
        /** All before that is certified: from here on the log is read. */
        boolean isReading;
        /** Index read last. */
        long cursor;
        long end;
        long settled;

        Inquiry(final Control.Fence fence, final long after, final long deadlineNs, final OutcomeAnswer answer) {
            this.fence = fence;
            connections = Set.copyOf(fence.connections());
            this.after = after;
            this.deadlineNs = deadlineNs;
            this.answer = answer;
        }
    }

    private final ReplicatorContext node;
    private final DeliveryControl feed;
    private final Delivery delivery;
    private final List<Inquiry> open = new ArrayList<>();
    private final LogEntry entry = new LogEntry();
    private final Origin origin = new Origin();
    private final WriteSetFlyweight writeSet = new WriteSetFlyweight();
    /** Entries that this pass may still read. */
    private int left;
    private boolean isCertifying;

    OutcomeInquiries(final ReplicatorContext node, final DeliveryControl feed) {
        this.node = node;
        this.feed = feed;
        delivery = feed.delivery();
    }

    /** Asks for the write sets beyond {@code after} of the connections of {@code fence}, for {@code limitNs} at most. */
    void ask(final Control.Fence fence, final long after, final long limitNs, final OutcomeAnswer answer) {
        if (after < 0) {
            answer.unknown("the seqno after which to look is not known");
        } else if (fence.connections().isEmpty() || fence.connections().size() > Control.Fence.CONNECTIONS_MAX) {
            answer.unknown("a question names 1 to " + Control.Fence.CONNECTIONS_MAX + " connections, not " + fence.connections().size());
        } else if (open.size() >= OPEN_MAX) {
            answer.unknown("more than " + OPEN_MAX + " such questions are open");
        } else {
            open.add(new Inquiry(fence, after, node.now() + limitNs, answer));
        }
    }

    /** Nothing of the connections of {@code fence} commits behind the entry {@code index}. */
    void holds(final Control.Fence fence, final long index) {
        for (final Inquiry inquiry : open) {
            if (inquiry.fence.equals(fence)) {
                inquiry.holdsFrom = Math.min(inquiry.holdsFrom, index);
            }
        }
    }

    /** Tells whether the last {@link #step} left something to do. */
    boolean canGoOn() {
        return !open.isEmpty() && (left == 0 || isCertifying);
    }

    /** A pass of the engine ends. */
    void step() {
        if (open.isEmpty()) {
            return;
        }
        isCertifying = node.application == null && node.local.reach.hasEnded() && node.isActive() && feed.passAlone();
        left = STEP;
        for (final Iterator<Inquiry> all = open.iterator(); all.hasNext() && left > 0;) {
            final Inquiry inquiry = all.next();
            inquiry.isReading &= delivery.cursor() >= inquiry.end; // delivery began anew, and has not all verdicts yet
            if (node.now() - inquiry.deadlineNs >= 0) {
                all.remove();
                inquiry.answer.unknown(node.isActive() ? "this node is too far behind the group" : "this node is in no primary view");
            } else if (inquiry.isReading || isSettled(inquiry)) {
                read(inquiry);
                if (inquiry.cursor == inquiry.end) {
                    all.remove();
                    answer(inquiry);
                }
            }
        }
    }

    private static void answer(final Inquiry inquiry) {
        if (inquiry.after > inquiry.settled) {
            inquiry.answer.unknown("seqno " + inquiry.after + " is not of this group's history, which ends at " + inquiry.settled);
        } else {
            inquiry.answer.told(new WriteSetOutcomes(inquiry.after, inquiry.settled, inquiry.found));
        }
    }

    /** Whether nothing more of these connections can commit, and everything before that was certified here. Sends the fence if not. */
    private boolean isSettled(final Inquiry inquiry) {
        if (!node.isActive() || !delivery.isStarted()) {
            inquiry.holdsFrom = NOT_YET; // it may come back to another history
            inquiry.sentIn = -1;
            return false;
        }
        if (inquiry.holdsFrom != NOT_YET) {
            return delivery.cursor() >= inquiry.holdsFrom;
        }
        if (inquiry.sentIn != node.state.viewIndex()) {
            inquiry.sentIn = node.state.viewIndex();
            node.fences.send(inquiry.fence);
            left = 0; // the packets of this pass have left: the next one is due at once
        }
        return false;
    }

    /** Goes on as far as this pass may. */
    private void read(final Inquiry inquiry) {
        if (!inquiry.isReading) {
            inquiry.isReading = true;
            inquiry.end = delivery.cursor();
            inquiry.settled = delivery.seqno();
            begin(inquiry);
        }
        for (; left > 0 && inquiry.cursor < inquiry.end; left--) {
            if (!node.log().read(inquiry.cursor + 1, entry)) {
                begin(inquiry); // purged meanwhile
                continue;
            }
            inquiry.cursor++;
            if (isOf(inquiry.fence.session()) && inquiry.connections.contains(writeSet.connectionId())) {
                add(inquiry);
            }
        }
    }

    /** Places the cursor before the first entry that the log holds. To tell that a connection wrote nothing takes no verdicts. */
    private void begin(final Inquiry inquiry) {
        final long first = Math.max(inquiry.after + 1, node.log().baseSeqno() + 1);
        inquiry.after = first - 1;
        inquiry.found.clear();
        final long index = first > inquiry.settled ? -1 : node.log().indexOfSeqno(first);
        inquiry.cursor = index > 0 ? index - 1 : inquiry.end;
    }

    private void add(final Inquiry inquiry) {
        final VerdictWindow verdicts = delivery.verdicts();
        if (entry.seqno < verdicts.first()) {
            inquiry.after = entry.seqno; // its verdict is forgotten
            inquiry.found.clear();
            return;
        }
        final int flags = writeSet.flags();
        final boolean isRollback = (flags & WriteSetFlags.ROLLBACK) != 0;
        inquiry.found.add(new WriteSetOutcomes.Outcome(writeSet.connectionId(), entry.seqno,
            verdicts.commits(entry.seqno) && !isRollback, isRollback || (flags & WriteSetFlags.TRX_END) != 0));
    }

    /** Whether the entry just read is a write set of {@code session}; one that is malformed names no connection, and has no effect. */
    private boolean isOf(final UUID session) {
        if (entry.kind != EntryKind.WRITE_SET || !origin.read(entry.payload) || origin.sessionMsb != session.getMostSignificantBits()
            || origin.sessionLsb != session.getLeastSignificantBits()) {
            return false;
        }
        return writeSet.wrap(entry.payload, 0, entry.payload.capacity() - Origin.LENGTH).isValid();
    }
}
