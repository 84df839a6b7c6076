// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.group.ring;

import io.carillon.group.MemberId;
import io.carillon.group.message.Configuration;
import io.carillon.group.message.ControlMessage;
import io.carillon.group.message.Descent;
import io.carillon.group.message.Obstacle;
import java.util.List;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Linked peers whose history has diverged from this member's. They make no ring together, until one side yields: it then names no
 * configuration, joins without a vote, saves its write sets, and replaces its log (docs/internals/ring.md, section 12).
 */
final class Divergence {
    private static final int REMEMBERED_MAX = 255;

    private final RingMachine machine;
    /** Names of the diverged members that were met. They are kept when a link ends, or the side that exits first would lose. */
    private final TreeMap<MemberId, String> met = new TreeMap<>();
    private @Nullable Peer yieldsTo;

    Divergence(final RingMachine machine) {
        this.machine = machine;
    }

    /** What this member's JOIN says of its history; null if it names no configuration. */
    @Nullable Descent descent() {
        return machine.tail.proven().isEmpty() ? null : own();
    }

    private @Nullable Descent own() {
        final Configuration latest = machine.tail.configurations().latest();
        if (latest == null || !machine.tail.proves() || machine.outage.stamp() == 0) {
            return null;
        }
        final boolean leads = machine.isOperational() && latest.electorate().votes().size() > latest.knownLineage().formerVoters().size();
        return new Descent(machine.config.name(), latest.knownLineage(), machine.tail.stableSeqno(), leads);
    }

    private boolean differs(final @Nullable Descent own, final ControlMessage.@Nullable Join join) {
        final Descent theirs = join == null ? null : join.descent();
        return own != null && join != null && theirs != null && join.group().equals(machine.group())
            && Histories.areDiverged(own.lineage(), own.stableSeqno(), theirs.lineage(), theirs.stableSeqno());
    }

    /** Tells whether this member makes no ring with {@code peer}, by its last JOIN. */
    boolean separates(final Peer peer) {
        return peer.join != null && peer.join.descent() != null && machine.rules.staysApart(differs(descent(), peer.join));
    }

    /** Takes note of the JOIN of {@code peer}. */
    void onJoin(final Peer peer, final ControlMessage.Join join) {
        final Descent own = own();
        final Descent theirs = join.descent();
        if (own == null || theirs == null || !differs(own, join)) {
            met.remove(peer.id);
            yieldsTo = yieldsTo == peer ? null : yieldsTo;
            return;
        }
        final boolean hasNoData = machine.history == null && !machine.wasPrimary;
        if (theirs.leads() && !own.leads() || join.primary() && hasNoData) {
            if (!yields()) {
                // Later JOINs name no history, and the group has to report the divergence too.
                machine.peers.all().forEach(machine.gatherer::probe);
            }
            yieldsTo = peer;
        }
        if (met.size() < REMEMBERED_MAX && met.put(peer.id, theirs.name()) == null) {
            machine.effects.losses().diverged(theirs.name(), own.lineage().forkSeqno(theirs.lineage()));
            final Obstacle obstacle = obstacle();
            if (obstacle != null) {
                machine.effects.obstructed(obstacle);
            }
        }
    }

    /** The diverged members as the reason why this member stays outside; null if there are none, or it is primary, or it yields. */
    @Nullable Obstacle obstacle() {
        return met.isEmpty() || machine.orders() || yields() ? null : new Obstacle(Obstacle.Kind.DIVERGED, names());
    }

    /** Tells whether this member gives its history up for a peer's. */
    boolean yields() {
        return yieldsTo != null && machine.peers.of(yieldsTo.id) == yieldsTo && !yieldsTo.suspected;
    }

    /** A ring is not primary: there is no group to yield to. True if this member had yielded, and may be in one ring with that peer. */
    boolean onNotPrimary() {
        final boolean yielded = yields() && machine.ring != null && yieldsTo != null && machine.ring.slotOf(yieldsTo.id) >= 0;
        yieldsTo = yielded ? null : yieldsTo;
        return yielded;
    }

    /** The log was replaced by the group's. */
    void onLogReplaced() {
        met.clear();
        yieldsTo = null;
    }

    /** Names of the diverged members that were met. */
    List<String> names() {
        return List.copyOf(met.values());
    }
}
