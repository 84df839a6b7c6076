// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.replicator;

import io.carillon.group.RingMember;
import io.carillon.group.RingView;
import io.carillon.replicator.members.MemberState;
import io.carillon.replicator.message.Control;
import io.carillon.replicator.submission.SubmissionQueue;
import io.carillon.sst.TransferMessage;
import io.carillon.wsrep.NodeState;
import io.carillon.wsrep.WsrepStatus;
import java.util.ArrayDeque;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the group's record of this node's state true: compares what the order says with what is so, and says one
 * thing at a time, so that a message that was lost or overtaken needs no case of its own.
 */
final class LocalStateAnnouncer {
    /** A wish to be promoted that was lost with a ring is said again. */
    private static final long PROMOTE_AGAIN_NS = 1_000_000_000L;
    private static final long RATE_NS = 1_000_000_000L;
    /** Between two counts of the clients that a drained server still has. */
    private static final long CLIENTS_NS = 200_000_000L;

    private static final Logger LOG = LoggerFactory.getLogger(LocalStateAnnouncer.class);

    private record Wish(long call, boolean desync) {
    }

    private final ReplicatorContext node;
    private final FlowControl flow;
    /** What the server asked for and the group would not count yet. */
    private final ArrayDeque<Wish> wishes = new ArrayDeque<>();
    private boolean underWay;
    /** The same of what endpoints need to know. */
    private boolean servesUnderWay;
    private long servesSaidNs;
    /** Ends of a desync that are on their way. */
    private int resyncing;
    private long rateNs;
    private int written;
    private long promoteAskedNs;

    LocalStateAnnouncer(final ReplicatorContext node, final FlowControl flow) {
        this.node = node;
        this.flow = flow;
    }

    /** The node connects: the group knows nothing of it. */
    void begin() {
        node.local.serverDesync = 0;
        node.local.isDraining = false;
        resyncing = 0;
        forget();
    }

    private void forget() {
        node.local.forget();
        anew();
    }

    /** A view: it says what each member said of itself, and whatever was on its way is compared anew. */
    void view() {
        anew();
    }

    private void anew() {
        underWay = false;
        servesUnderWay = false;
        promoteAskedNs = node.now() - PROMOTE_AGAIN_NS;
    }

    /** The data is not the group's, or not reachable: this node is as good as empty. */
    void lost() {
        begin();
        node.group.info(node.local.info());
    }

    /** The application is back, and has what it had, desync included. */
    void reattach() {
        node.local.restoreDesync();
        node.group.info(node.local.info());
    }

    /** The application is gone, and the data with it. */
    void detach() {
        forget();
        node.group.info(node.local.info());
        if (node.lifecycle.primary) {
            sayEmpty();
        }
    }

    /** The node is in {@code view}: if that says that it has data and it has none (the log was given up after it said so), corrects it. */
    void entered(final RingView view) {
        for (final RingMember member : view.members()) {
            if (member.id().equals(node.self()) && node.local.state() == NodeState.UNDEFINED && MemberState.of(member).hasData()) {
                sayEmpty();
            }
        }
    }

    private void sayEmpty() {
        node.send(new Control.StateIs(NodeState.UNDEFINED, 0), SubmissionQueue.NOBODY);
    }

    /** The server leaves flow control and donor choice, or comes back; {@code call} waits for the answer. */
    void desync(final long call, final boolean on) {
        if (isToWait()) {
            wishes.add(new Wish(call, on));
        } else if (!node.isActive()) {
            node.answer(call, WsrepStatus.TRX_FAIL, "not in a primary view");
        } else if (!on && node.local.serverDesync <= resyncing) {
            // Who is not desynced is resynced already, as Galera has it; the group would count it as the end of a donation that goes on.
            node.answer(call, WsrepStatus.OK, "");
        } else {
            resyncing += on ? 0 : 1;
            node.send(new Control.Desync(on), call);
        }
    }

    /** The node is on its way back under a server that knows of no loss, or the group has not recorded yet that it has data. */
    private boolean isToWait() {
        final MemberState self = node.isActive() ? node.state.member(node.self()) : null;
        return self == null ? node.takeover.holds() : !self.hasData();
    }

    /** Nobody waits for what was asked for until now, or it is asked again. */
    void forgetWishes() {
        wishes.clear();
    }

    private void fulfilWishes() {
        while (!wishes.isEmpty() && node.application != null && !isToWait()) {
            final Wish wish = wishes.poll();
            desync(wish.call, wish.desync);
        }
    }

    /**
     * An own message is stable; {@code counted}: it changed the group's record. What this node is follows from what became of
     * its own messages, not from that record: a view may have set that back to what this node was, and is corrected.
     */
    void ordered(final Control control, final boolean counted) {
        resyncEnds(control);
        underWay &= !isAboutState(control);
        servesUnderWay &= !isAboutServing(control);
        final boolean isDesync = control instanceof Control.Desync desync && countDesync(desync, counted);
        if (node.application == null || node.failures.own() != null) {
            return; // it is gone, and the data with it
        }
        switch (control) {
            case Control.Transfer(TransferMessage.Joined c) when c.endsDonation() -> node.local.resynced();
            case Control.Transfer(TransferMessage.Joined c) -> node.local.be(node.local.hasData() ? node.local.state() : NodeState.JOINED,
                node.local.desyncCount());
            case Control.Desync c when isDesync && !c.on() -> node.local.resynced();
            case Control.Desync c when isDesync -> node.local.desynced();
            // What was ordered before the primary view was lost, and is stable only now, makes nobody synced: the application
            // was told of the loss, so it must be told again that it is in sync.
            case Control.Synced c when counted && node.lifecycle.primary && node.local.state() == NodeState.JOINED ->
                synced();
            case Control.Behind c when counted && node.local.state() == NodeState.SYNCED -> fallsBehind();
            case Control.Behind c -> flow.slowServer().stays();
            case null, default -> {
            }
        }
    }

    /** Whether this changes how often the server is desynced: its end may come after the loss of the primary view has ended it. */
    private boolean countDesync(final Control.Desync desync, final boolean counted) {
        final boolean counts = desync.on() ? counted : node.local.serverDesync > 0;
        if (counts) {
            node.local.serverDesync += desync.on() ? 1 : -1;
        }
        return counts;
    }

    private void synced() {
        node.local.isSlow = false;
        flow.slowServer().begin();
        node.local.be(NodeState.SYNCED, node.local.desyncCount());
    }

    private void fallsBehind() {
        LOG.warn("This server applies less than the others write, and is {} write sets behind: flow control excludes it. Until it has"
            + " caught up, statements there wait or fail", node.behind());
        node.local.isSlow = true;
        node.local.be(NodeState.JOINED, node.local.desyncCount());
        node.local.showState();
    }

    /** An own message will not be ordered. */
    void rejected(final Control control) {
        resyncEnds(control);
        underWay &= !isAboutState(control);
        servesUnderWay &= !isAboutServing(control);
        if (control instanceof Control.Transfer(TransferMessage.Joined j) && j.endsDonation()) {
            node.local.resynced();
        }
    }

    /** Brings the group's record of this node's state to what it is. */
    void announce(final boolean isCaughtUp) {
        fulfilWishes();
        final MemberState self = node.group == null ? null : node.state.member(node.self());
        if (self != null && node.isActive()) {
            announceServing(self);
        }
        node.tellWhoRunsEvents();
        if (node.handover != null) {
            node.handover.step();
        }
        if (self == null || underWay || node.application == null || !node.isActive()) {
            return;
        }
        if (self.weight() == 0 && node.now() - promoteAskedNs >= PROMOTE_AGAIN_NS) {
            promoteAskedNs = node.now();
            node.group.promote();
        }
        if (!self.hasData()) {
            say(node.local.state() == NodeState.UNDEFINED || node.local.state() == NodeState.JOINER ? Control.Transfer.COMPLETE
                : new Control.StateIs(node.local.state(), node.local.desyncCount()));
        } else if (self.desyncCount() != node.local.desyncCount() || self.state() != node.local.state()) {
            say(new Control.StateIs(node.local.state(), node.local.desyncCount()));
        } else if (self.state() == NodeState.JOINED && isCaughtUp) {
            say(new Control.Synced());
        } else if (self.isSlow != node.local.isSlow) {
            say(new Control.Slow(node.local.isSlow));
        }
    }

    /** The same for what endpoints need to know. A view may have been made before this node heard that it is drained. */
    private void announceServing(final MemberState self) {
        if (servesUnderWay) {
            return;
        }
        final boolean isOther = !node.local.reach.endpoint().equals(self.endpoint()) || node.local.reach.isLost() != self.isLost();
        final int clients = node.local.clientsLeft();
        if (self.isDraining() != node.local.isDraining) {
            servesUnderWay = true;
            node.send(new Control.Drain(node.self(), node.local.isDraining), SubmissionQueue.NOBODY);
        } else if (isOther || clients != self.clients() && isCountDue(clients, self)) {
            servesUnderWay = true;
            servesSaidNs = node.now();
            node.send(node.local.serves(), SubmissionQueue.NOBODY);
        } else if (self.isReadOnly() != node.local.reach.isReadOnly()) {
            servesUnderWay = true;
            node.send(new Control.ReadOnly(node.local.reach.isReadOnly()), SubmissionQueue.NOBODY);
        } else if (!self.addresses().equals(node.addresses.plan())) {
            servesUnderWay = true;
            node.send(new Control.Addresses(node.addresses.plan().code()), SubmissionQueue.NOBODY);
        }
    }

    private boolean isCountDue(final int clients, final MemberState self) {
        return clients <= 0 || self.clients() < 0 || node.now() - servesSaidNs >= CLIENTS_NS;
    }

    /** An own write set is stable. */
    void wrote() {
        written++;
    }

    /** Once a second: how much this node writes and how far it is, for whoever chooses a donor after the next view. */
    void tick(final long nowNs) {
        fulfilWishes();
        if (nowNs - rateNs < RATE_NS) {
            return;
        }
        rateNs = nowNs;
        node.local.writeRate = (node.local.writeRate + written) / 2;
        written = 0;
        if (node.lifecycle.primary && node.local.session != null) {
            node.group.info(node.local.info());
        }
    }

    private void resyncEnds(final Control control) {
        if (control instanceof Control.Desync d && !d.on()) {
            resyncing = Math.max(0, resyncing - 1);
        }
    }

    private void say(final Control control) {
        underWay = true;
        node.send(control, SubmissionQueue.NOBODY);
    }

    private static boolean isAboutServing(final Control control) {
        return control instanceof Control.Serves || control instanceof Control.Drain || control instanceof Control.ReadOnly
            || control instanceof Control.Addresses;
    }

    private static boolean isAboutState(final Control control) {
        return control instanceof Control.Transfer(TransferMessage.Joined _) || control instanceof Control.Synced
            || control instanceof Control.StateIs
            || control instanceof Control.Slow;
    }
}
