// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.replicator;

import io.carillon.replicator.message.Control;
import io.carillon.replicator.submission.SubmissionQueue;
import io.carillon.wsrep.NodeState;

/**
 * What this node asks of those who write while its server is behind (docs/internals/replication.md, section 6): to wait for a part of each
 * {@link #PERIOD_MS}, the larger the more write sets wait here. Where half of the time is not enough, it gives up being in sync instead,
 * if enough others are; if not, it asks for more. Above its {@link BacklogCeiling} it gives up at once, or else stops the writers.
 *
 * <p>Nobody waits for a server that commits nothing, be it stopped, locked or busy with one huge write set: it would come no nearer,
 * and what it misses stays in the log.
 *
 * <p><b>Threading:</b> the engine's.
 */
final class SlowServer {
    /** A provider says that often how far it is. */
    static final int PERIOD_MS = 20;
    /** The most that is asked for before this node gives up: the others' commits take that much longer at the worst. */
    static final int HALF_MS = PERIOD_MS / 2;
    /** What a node that joins may ask for, which has no other way to get in sync. */
    static final int JOINER_MS = 17;
    /** Long against a period; writers wait that long for a server that stands. */
    static final long STANDSTILL_NS = 100_000_000L;
    /**
     * The lease that stops the writers. It outlasts several periods, since all writers that wait would pass in a gap between two leases.
     * A shorter lease ends it.
     */
    static final int STOP_MS = 100;
    static final int NO_LEASE = -1;
    /** In place of {@link #STANDSTILL_NS} above the ceiling, which must also hold for write sets that take longer than that. */
    static final long LONG_STANDSTILL_NS = 1_000_000_000L;

    private static final long MS = 1_000_000L;
    /** Of what it applies, at least this part brings it nearer; with less it might not arrive. */
    private static final int NEARER_PART = 10;

    private final ReplicatorContext node;
    private final CatchingUp catchingUp;
    private final BacklogCeiling ceiling = new BacklogCeiling();
    private int most = HALF_MS;
    private long nextNs;
    private boolean asks;
    private long askedNs;
    private boolean stops;
    private boolean isAboveCeiling;
    private long released;
    /** When the server last committed something, or had nothing to commit. */
    private long movedNs;
    /** Since {@link #sinceNs} it asks for the most, and has come from {@link #behind}; false: it does not. */
    private boolean isPressed;
    private long sinceNs;
    private long behind;
    private long releasedBefore;

    SlowServer(final ReplicatorContext node, final long nowNs) {
        this.node = node;
        catchingUp = new CatchingUp(node, nowNs);
        nextNs = nowNs;
        movedNs = nowNs;
    }

    /** {@code backlog} write sets wait to be applied here. Returns the milliseconds of the lease to send now, or {@link #NO_LEASE}. */
    int measure(final long backlog, final long nowNs) {
        if (node.progress.released != released || backlog == 0) {
            released = node.progress.released;
            movedNs = nowNs;
        }
        final boolean wasAboveCeiling = isAboveCeiling;
        final int part = part(backlog, nowNs);
        asks = part > 0;
        if (asks) {
            askedNs = nowNs;
        } else if (nowNs - askedNs >= CatchingUp.WINDOW_NS) {
            most = HALF_MS; // the next overload may find enough other nodes in sync
        }
        final boolean isSynced = node.local.state() == NodeState.SYNCED;
        if (isSynced && isAboveCeiling && !wasAboveCeiling) {
            giveUp();
        }
        press(part >= most && isSynced, nowNs);
        return lease(part, nowNs);
    }

    private int lease(final int part, final long nowNs) {
        final boolean stopped = stops;
        stops = part == PERIOD_MS;
        if (stops == stopped && (part == 0 || nowNs - nextNs < 0)) {
            return NO_LEASE;
        }
        nextNs = nowNs + PERIOD_MS * MS;
        return stops ? STOP_MS : part;
    }

    private int part(final long backlog, final long nowNs) {
        final boolean needsHelp = catchingUp.needsHelp(nowNs);
        if (!node.isActive() || nowNs - movedNs >= (isAboveCeiling ? LONG_STANDSTILL_NS : STANDSTILL_NS)) {
            ceiling.standsStill(backlog, nowNs - movedNs);
            isAboveCeiling = false;
            return 0;
        }
        final ReplicatorConfig.FlowLimits limits = node.config.flow();
        // As Galera: the more members write, the more each has to take.
        final double scale = limits.grows() ? Math.sqrt(Math.max(1, node.state.members().size())) : 1;
        final double upper = limits.limit() * scale + 0.5;
        final boolean isInStep = node.local.state() == NodeState.SYNCED || node.local.state() == NodeState.DONOR && limits.syncDonor();
        isAboveCeiling = ceiling.isExceededBy(backlog, upper) && isInStep;
        if (isAboveCeiling) {
            return PERIOD_MS;
        }
        if (node.logIsAlmostFull && node.local.state() != NodeState.DONOR) {
            return backlog > 0 ? PERIOD_MS : 0; // what waits here cannot be purged
        }
        final double over = backlog - upper * limits.factor();
        if (over <= 0 || !isInStep && !needsHelp) {
            return 0;
        }
        return isInStep ? (int) Math.min(most, 1 + PERIOD_MS * over / upper) : JOINER_MS;
    }

    /** Tells how it gets on while it asks for the most. */
    private void press(final boolean presses, final long nowNs) {
        if (!presses) {
            isPressed = false;
            return;
        }
        if (isPressed && nowNs - sinceNs < CatchingUp.WINDOW_NS) {
            return;
        }
        final long applied = node.progress.released - releasedBefore;
        if (isPressed && applied > 0 && (behind - node.behind()) * NEARER_PART < applied) {
            giveUp();
        }
        isPressed = true;
        sinceNs = nowNs;
        behind = node.behind();
        releasedBefore = node.progress.released;
    }

    /** In sync no more. */
    private void giveUp() {
        node.send(new Control.Behind(), SubmissionQueue.NOBODY);
    }

    /** It must stay in sync, since too few others are. */
    void stays() {
        most = Math.min(most + HALF_MS / 2, PERIOD_MS);
    }

    /** It is in sync, or begins anew. */
    void begin() {
        most = HALF_MS;
        isPressed = false;
    }

    /** Tells whether the others are to wait. */
    boolean asks() {
        return asks;
    }

    /** When {@link #measure} is wanted at the latest; {@code Long.MAX_VALUE} for never. */
    long deadlineNs() {
        return asks ? nextNs : Long.MAX_VALUE;
    }
}
