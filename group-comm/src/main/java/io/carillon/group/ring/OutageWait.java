// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.group.ring;

import io.carillon.group.message.Configuration;
import io.carillon.group.message.ControlMessage;
import io.carillon.group.message.Emptiness;
import io.carillon.group.message.GatherReason;
import io.carillon.group.message.Obstacle;
import io.carillon.group.message.Standing;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * One member's side of the wait after a total outage: what it says of its patience, and when it asks for a new decision
 * (docs/internals/ring.md, section 12). {@link RestartDecision} is the representative's side.
 */
final class OutageWait {
    private static final long NEVER = Long.MAX_VALUE;

    private final RingMachine machine;
    private OutagePolicy policy = OutagePolicy.NO_WAIT;
    private long stamp;
    private boolean restarted;
    private boolean waived;
    /** By its own log this member is a majority alone, and yet a ring with others had none: the group went on from a later state. */
    private boolean contradicted;
    /** When a ring first had a majority and waited. */
    private long sinceNs = NEVER;
    /** What this member's last STATE said. */
    private Standing.Patience stated = Standing.Patience.NOT_RESTARTED;
    private @Nullable Obstacle obstacle;
    private long decidedNs;

    OutageWait(final RingMachine machine) {
        this.machine = machine;
    }

    /** See {@link RingCore#process}. */
    void process(final long processStamp, final boolean isRestarted) {
        stamp = processStamp;
        restarted = isRestarted;
    }

    void policy(final OutagePolicy newPolicy) {
        policy = newPolicy;
    }

    /** The random number of this process; 0 if the owner gave none, and the member keeps no lineage. */
    long stamp() {
        return stamp;
    }

    /** Why the present ring is not primary; null if it is, or if it merely lacks a majority. */
    @Nullable Obstacle obstacle() {
        return obstacle;
    }

    /** An operator has this member begin the group: nobody waits any longer. */
    void waive() {
        waived = true;
    }

    /** What this member says in the STATE that it makes now. */
    Standing state(final @Nullable Emptiness emptiness) {
        stated = patience();
        return stamp == 0 ? Standing.UNKNOWN
            : new Standing(stamp, stated, machine.tail.stableSeqno(), machine.divergence.names(), machine.former(), emptiness);
    }

    private Standing.Patience patience() {
        if (!restarted || machine.wasPrimary) {
            return Standing.Patience.NOT_RESTARTED;
        }
        if (waived) {
            return Standing.Patience.WAIVED;
        }
        if (policy.waitsForAll()) {
            return Standing.Patience.UNLIMITED;
        }
        return policy.waitNs() == 0 || machine.nowNs >= expiresNs() ? Standing.Patience.EXPIRED : Standing.Patience.LIMITED;
    }

    private long expiresNs() {
        return sinceNs == NEVER ? NEVER : sinceNs + policy.waitNs();
    }

    /** A ring was decided, with this obstacle or none. */
    void onDecided(final @Nullable Obstacle decided) {
        if (decided != null && !decided.equals(obstacle) && decided.kind() != Obstacle.Kind.MIXED) {
            machine.effects.obstructed(decided);
        }
        obstacle = decided;
        decidedNs = machine.nowNs;
        if (isHeldBy(Obstacle.Kind.AWAITED) && sinceNs == NEVER) {
            sinceNs = machine.nowNs;
        }
    }

    /** This member is in the ring of {@code install}, which is not primary. */
    void onNotPrimary(final ControlMessage.Install install) {
        final Configuration latest = machine.tail.configurations().latest();
        contradicted |= patience() != Standing.Patience.NOT_RESTARTED && latest != null && latest.group().equals(install.view().group())
            && latest.electorate().hasMajority(List.of(machine.self)) && (obstacle == null || isHeldBy(Obstacle.Kind.STALE_VOTERS));
    }

    /** Why this member must not continue alone, although its log allows it; or null. The others may have exited since they told it. */
    @Nullable Obstacle obstacleAlone() {
        return contradicted && !machine.wasPrimary && !machine.word().bootstrap()
            ? new Obstacle(Obstacle.Kind.STALE_VOTERS, List.of(machine.config.name())) : null;
    }

    private boolean isHeldBy(final Obstacle.Kind kind) {
        return obstacle != null && obstacle.kind() == kind;
    }

    /** When the same members would decide otherwise than they did. */
    long deadlineNs() {
        if (obstacle == null || machine.phase() != Phase.NOT_PRIMARY) {
            return NEVER;
        }
        if (isHeldBy(Obstacle.Kind.MIXED)) {
            return decidedNs + machine.config.installNs();
        }
        if (!isHeldBy(Obstacle.Kind.AWAITED)) {
            return NEVER;
        }
        return patience() != stated ? machine.nowNs : stated == Standing.Patience.LIMITED ? expiresNs() : NEVER;
    }

    void onTimer() {
        if (deadlineNs() <= machine.nowNs) {
            // Members that agree on the ring that they are in would keep it, and decide nothing.
            machine.installer.dropRing();
            machine.gatherer.enter(waived ? GatherReason.OPERATOR : GatherReason.STARTED);
        }
    }
}
