// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.replicator;

import io.carillon.group.MemberId;
import io.carillon.replicator.members.MemberInfo;
import io.carillon.replicator.members.MemberState;
import io.carillon.replicator.members.RoutingFacts;
import io.carillon.replicator.members.ServerFacts;
import io.carillon.replicator.message.Control;
import io.carillon.wsrep.NodeState;
import java.util.UUID;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** What this node says of itself: to the group in each view, and to its application. */
final class LocalMember {
    private static final Logger LOG = LoggerFactory.getLogger(LocalMember.class);

    final ServerReach reach = new ServerReach();
    private final ReplicatorContext node;
    @SuppressWarnings("NullAway.Init") // before the first application attaches nobody asks
    NodeSession session;
    ServerFacts server = ServerFacts.UNKNOWN;
    String product = "";
    /** What the application is from the next connect on; null: what it is. */
    @Nullable UUID nextSession;
    /** How often the server desynced in this membership and has not resynced. */
    int serverDesync;
    /** In sync no more, since its server does not keep up and enough others do. */
    boolean isSlow;
    /** By an operator's word its server is to get no more clients. */
    boolean isDraining;
    /** Clients of endpoints at the server. */
    int clients;
    /** Own write sets ordered a second, lately. */
    int writeRate;
    private NodeState state = NodeState.UNDEFINED;
    private int desyncCount;
    private NodeState shown = NodeState.UNDEFINED;

    LocalMember(final ReplicatorContext node) {
        this.node = node;
    }

    /** Own state as the order says, but kept over a change of view. */
    NodeState state() {
        return state;
    }

    int desyncCount() {
        return desyncCount;
    }

    boolean isStockMySql() {
        return MemberInfo.isStockMySql(product);
    }

    /** Tells whether this node has the group's data, perhaps behind. */
    boolean hasData() {
        return state == NodeState.JOINED || state == NodeState.SYNCED || state == NodeState.DONOR;
    }

    /** This node is {@code now}, desynced so often; the next view says so. */
    void be(final NodeState now, final int desync) {
        final boolean isNew = now != state || desync != desyncCount;
        node.progress.inStepAt = now == state ? node.progress.inStepAt : -1;
        state = now;
        desyncCount = desync;
        if (isNew && session != null) {
            node.group.info(info());
        }
    }

    /** This node is as good as empty. The caller tells the group. */
    void forget() {
        isSlow = false;
        state = NodeState.UNDEFINED;
        desyncCount = 0;
    }

    /**
     * Cut off: whoever was in sync may fall behind. A desync ends, as with Galera: the server takes statements again only when
     * it is told that it is in sync, which must not wait for whoever desynced it before.
     */
    void primaryLost() {
        desyncCount = Math.max(0, desyncCount - serverDesync);
        serverDesync = 0;
        if (state == NodeState.SYNCED || state == NodeState.DONOR && desyncCount == 0) {
            state = NodeState.JOINED;
            node.progress.inStepAt = -1;
        }
    }

    /** A server that is back is desynced as it was. The caller tells the group. */
    void restoreDesync() {
        if (serverDesync > desyncCount) {
            state = NodeState.DONOR;
            desyncCount = serverDesync;
        }
    }

    /** The server desynced, or is a donor now. */
    void desynced() {
        be(NodeState.DONOR, desyncCount + 1);
    }

    /** A donation or a desync is over; where the group has not ordered that, it hears of it by this node's word about itself. */
    void resynced() {
        if (desyncCount > 0) {
            be(desyncCount == 1 ? NodeState.JOINED : state, desyncCount - 1);
        }
    }

    /** What this member says about itself in the next view. */
    byte[] info() {
        final MemberState self = node.isActive() ? node.state.member(node.self()) : null;
        final RoutingFacts routing = new RoutingFacts(reach.endpoint(), isDraining, reach.isLost(), self == null ? -1 : self.inSyncSince(),
            self == null ? MemberId.NONE : node.state.writer(), reach.isReadOnly(),
            node.handover != null && node.handover.term().claims(), node.addresses.plan());
        return new MemberInfo(session.session(), session.name(), session.incoming(), state, desyncCount, node.config.segment(),
            node.progress.released, writeRate, node.progress.stateCursor, server, routing, product, node.data.atStart()).encode();
    }

    /** What endpoints need to know of the server. */
    Control.Serves serves() {
        return new Control.Serves(reach.endpoint(), clientsLeft(), reach.isLost());
    }

    /** Clients of endpoints that a drained server still has; -1: it is not drained. */
    int clientsLeft() {
        return isDraining ? clients : -1;
    }

    /** Shows the application what this node is. */
    void showState() {
        show(state, MemberState.comment(state, isSlow));
    }

    /** Shows the application a state. */
    void show(final NodeState next, final String comment) {
        if (next != shown) {
            LOG.info("Shifting {} -> {} (TO: {})", galeraName(shown), galeraName(next), node.progress.stableSeqno);
            shown = next;
        }
        if (node.application != null) {
            node.application.onState(next, comment);
        }
    }

    /** As tools look for it in the server's log. */
    private static String galeraName(final NodeState state) {
        return switch (state) {
            case UNDEFINED -> "OPEN";
            case DONOR -> "DONOR/DESYNCED";
            default -> state.name();
        };
    }
}
