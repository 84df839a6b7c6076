// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.replicator.members;

import io.carillon.group.MemberId;
import io.carillon.group.RingMember;
import io.carillon.sst.TransferMember;
import io.carillon.wsrep.MySqlVersion;
import io.carillon.wsrep.NodeState;
import java.util.Optional;
import java.util.UUID;

/** A member as the ordered stream says: the same on all members at the same place. */
public final class MemberState implements TransferMember {
    final MemberId id;
    public final MemberInfo info;
    final int weight;
    NodeState state;
    int desyncCount;
    /** Its server does not keep up: by its word since the last view. */
    public boolean isSlow;
    long released;
    /** Index of the order up to which it had heard when it said what is known of it; the largest where that is its word since the view. */
    long asOf;
    /** Index since which it has been in sync, donations included; -1: it is not. */
    long inSyncSince;
    boolean isDraining;
    String endpoint;
    /** Clients of endpoints at its server, said while it drains; -1: it has not said. */
    int clients = -1;
    boolean isLost;
    boolean isReadOnly;
    AddressPlan addresses;
    boolean runsDdl;
    /** Whom it gives a snapshot, or {@link MemberId#NONE}. */
    MemberId donatesTo = MemberId.NONE;
    /** Who gives it one, or {@link MemberId#NONE}. */
    MemberId donor = MemberId.NONE;

    /** {@code index} of the view that it is in. */
    MemberState(final RingMember member, final long index) {
        id = member.id();
        info = MemberInfo.of(member);
        weight = member.weight();
        state = info.state();
        desyncCount = info.desyncCount();
        released = info.released();
        asOf = info.asOf();
        final RoutingFacts routing = info.routing();
        // A member of an earlier version does not say since when.
        inSyncSince = hasData() && routing.inSyncSince() >= 0 ? routing.inSyncSince() : state == NodeState.SYNCED ? index : -1;
        isDraining = routing.isDraining();
        endpoint = routing.endpoint();
        isLost = routing.isLost();
        isReadOnly = routing.isReadOnly();
        addresses = routing.addresses();
    }

    /** Takes over all that the order has said of this member since its ring was formed. */
    void continueFrom(final MemberState before) {
        state = before.state;
        isSlow = before.isSlow;
        desyncCount = before.desyncCount;
        released = before.released;
        asOf = before.asOf;
        inSyncSince = before.inSyncSince;
        isDraining = before.isDraining;
        endpoint = before.endpoint;
        clients = before.clients;
        isLost = before.isLost;
        isReadOnly = before.isReadOnly;
        addresses = before.addresses;
    }

    /** A member as it says of itself in a view. */
    public static MemberState of(final RingMember member) {
        return new MemberState(member, 0);
    }

    @Override
    public MemberId id() {
        return id;
    }

    /** Session of its server. */
    @Override
    public UUID session() {
        return info.session();
    }

    @Override
    public String name() {
        return info.name();
    }

    public String incoming() {
        return info.incoming();
    }

    @Override
    public int segment() {
        return info.segment();
    }

    /** Index since which it may become the writer, or stay it; -1: it may not. */
    public long inSyncSince() {
        return inSyncSince;
    }

    /** Whether its server is to get no more clients. */
    public boolean isDraining() {
        return isDraining;
    }

    /** Where other members' endpoints reach its server; empty: they do not. */
    public String endpoint() {
        return endpoint;
    }

    /** Clients of endpoints at its server, said while it drains; -1: it has not said. */
    public int clients() {
        return clients;
    }

    /** Whether its server's process is gone, or stands still, or has not caught up since. */
    public boolean isLost() {
        return isLost;
    }

    /** Whether its server has {@code read_only} set. */
    public boolean isReadOnly() {
        return isReadOnly;
    }

    public AddressPlan addresses() {
        return addresses;
    }

    @Override
    public boolean runsDdl() {
        return runsDdl;
    }

    /** It is {@code next} from the entry {@code index} on. */
    void be(final NodeState next, final long index) {
        state = next;
        if (!hasData()) {
            inSyncSince = -1;
        } else if (next == NodeState.SYNCED && inSyncSince < 0) {
            inSyncSince = index;
        }
    }

    /** Votes, 0 for a joiner. */
    public int weight() {
        return weight;
    }

    @Override
    public NodeState state() {
        return state;
    }

    /** What it is, for people: an arbitrator, or as {@code wsrep_local_state_comment}. */
    public String comment() {
        return hasServer() ? comment(state, isSlow) : "Arbitrator";
    }

    /** Tells whether it is more than an arbitrator. */
    @Override
    public boolean hasServer() {
        final UUID session = info.session();
        return session.getMostSignificantBits() != id.msb() || session.getLeastSignificantBits() != id.lsb();
    }

    /** Tells whether its server runs, and has neither reported its data nor asked for a snapshot yet. */
    public boolean isEntering() {
        return hasServer() && state == NodeState.UNDEFINED && !isLost;
    }

    /** What {@code wsrep_local_state_comment} says of a server in {@code state} that does, or does not, keep up. */
    public static String comment(final NodeState state, final boolean isSlow) {
        return isSlow && state == NodeState.JOINED ? "Joined: too far behind" : state.comment();
    }

    @Override
    public int desyncCount() {
        return desyncCount;
    }

    /** Every seqno up to it is committed there, as far as it said. */
    @Override
    public long released() {
        return released;
    }

    @Override
    public boolean isStockMySql() {
        return info.isStockMySql();
    }

    @Override
    public Optional<MySqlVersion> mySqlVersion() {
        return MySqlVersion.of(info.product());
    }

    /** Write sets of its server a second, lately, as of the view. */
    @Override
    public int writeRate() {
        return info.writeRate();
    }

    /** Who gives it a snapshot, or {@link MemberId#NONE}. */
    public MemberId donor() {
        return donor;
    }

    /** Tells whether it gives a snapshot now. */
    public boolean isDonating() {
        return !donatesTo.equals(MemberId.NONE);
    }

    /** Tells whether it has the group's data, perhaps behind. */
    @Override
    public boolean hasData() {
        return state == NodeState.JOINED || state == NodeState.SYNCED || state == NodeState.DONOR;
    }

    @Override
    public long asOf() {
        return asOf;
    }
}
