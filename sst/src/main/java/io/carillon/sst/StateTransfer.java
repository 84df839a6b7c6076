// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.sst;

import io.carillon.group.MemberId;
import io.carillon.group.RingView;
import io.carillon.wsrep.Gtid;
import io.carillon.wsrep.NodePhase;
import io.carillon.wsrep.NodeState;
import io.carillon.wsrep.ReplicatedApplication.ViewUse;
import io.carillon.wsrep.RequestMark;
import io.carillon.wsrep.WsrepStatus;
import java.util.ArrayList;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * How a node that enters a group gets from its application's position to the group's: from the log where that holds
 * everything after the position, else by a snapshot ({@link SnapshotRequest}). In both cases it must be able to certify from
 * there ({@link VerdictRecovery}).
 */
public final class StateTransfer {
    private static final Logger LOG = LoggerFactory.getLogger(StateTransfer.class);

    private final TransferContext node;
    private final SnapshotRequest request;
    private final VerdictRecovery verdicts;
    private final Donation donation;
    private final IncrementalTransfer missed;
    private RingView joinView;
    /** Not null: the position of an application that needs a snapshot, and is asked for it when the verdicts are here. */
    private Gtid lacking;
    private Gtid target = Gtid.UNDEFINED;
    private boolean connectedShown;
    private boolean fed;
    /** The application waits for a snapshot since an earlier connection, and this one has not gone on with that yet. */
    private boolean asked;
    /** Came before this node is in a view, or knows whether its request is ordered; null: none. */
    private Arrival early;

    /** What each member said last before the application told this process its request. */
    private final List<Word> words = new ArrayList<>();

    private record Word(MemberId from, TransferMessage.Gives gives) {
    }

    /** The application has a snapshot, or failed to take it, and waits for the answer to {@code call}. */
    private record Arrival(long call, Gtid position, int code) {
    }

    /** {@code window}: seqnos in the certification index. */
    public StateTransfer(final TransferContext node, final CertifiedOrder delivery, final int window) {
        this.node = node;
        request = new SnapshotRequest(node);
        verdicts = new VerdictRecovery(node, delivery, window);
        donation = new Donation(node, delivery);
        missed = new IncrementalTransfer(node);
    }

    /**
     * An application's session begins, or is continued.
     *
     * @param awaitsSnapshot it was asked for its request by an earlier connection, and waits for the snapshot since.
     * @param gives {@link RequestMark} of the snapshot that it was asked for by an earlier connection, and whose end was not reported.
     */
    public void attached(final boolean awaitsSnapshot, final int gives) {
        asked = awaitsSnapshot;
        early = null;
        donation.attached(gives);
    }

    /** Tells whether the application waits for a snapshot since an earlier connection. */
    public boolean isAsked() {
        return asked;
    }

    /** A new connection begins. {@code resumed}: the application's connection goes on, it was told its view before. */
    public void begin(final String donorList, final boolean resumed) {
        request.begin(donorList, asked);
        verdicts.begin();
        target = Gtid.UNDEFINED;
        joinView = null;
        fed = false;
        connectedShown = resumed;
        words.clear();
        if (early != null && !asked) {
            node.answer(early.call, WsrepStatus.CONN_FAIL, "this node has left the group that was asked for the snapshot");
            early = null;
        }
        if (!resumed) {
            donation.begin();
        }
    }

    /** The application was shown a view before the node is in one. */
    public void connectedEarly() {
        connectedShown = true;
    }

    /** What this node gives others. */
    public Donation donation() {
        return donation;
    }

    /** What comes without a snapshot. */
    public IncrementalTransfer missed() {
        return missed;
    }

    /** From where it can certify. */
    public VerdictRecovery verdicts() {
        return verdicts;
    }

    /** Tells whether the application is fed, or was, in this membership. */
    public boolean hasFed() {
        return fed;
    }

    /** View in which the node entered; null before. */
    RingView joinView() {
        return joinView;
    }

    /** How the application takes {@code view}, which is delivered in order. */
    public ViewUse useOf(final RingView view) {
        if (!connectedShown && view.index() == joinView.index()) {
            connectedShown = true;
            return ViewUse.CONNECTED;
        }
        return ViewUse.CHANGE;
    }

    /** The first primary view with this node is stable; {@code position} is the application's. */
    public void entered(final RingView view, final boolean founded, final Gtid position) {
        joinView = view;
        lacking = null;
        final boolean sameHistory = position.isDefined() && position.uuid().equals(view.group()) && position.seqno() < view.seqno();
        if (founded && !position.uuid().equals(view.group())) {
            startFromLog(new Gtid(view.group(), view.seqno() - 1));
        } else if (sameHistory && logHolds(position.seqno())) {
            missed.begin(position.seqno(), view.seqno());
            startFromLog(position);
        } else {
            needSnapshot(position);
        }
    }

    /**
     * The application is back after its connection broke, with everything up to {@code position}: goes on from there
     * within the same membership. False when that cannot be.
     */
    public boolean goOn(final Gtid position) {
        if (!position.isDefined() || !position.uuid().equals(node.history()) || !logHolds(position.seqno())
            || !verdicts.suffice(position.seqno())) {
            return false;
        }
        connectedShown = true;
        target = position;
        asked = false;
        feed();
        return true;
    }

    private boolean logHolds(final long seqno) {
        return node.log().baseSeqno() <= seqno;
    }

    private void startFromLog(final Gtid position) {
        target = position;
        if (verdicts.suffice(position.seqno())) {
            feed();
        } else if (verdicts.canBeHad(joinView.seqno(), position.seqno())) {
            node.enter(NodePhase.AWAIT_VERDICTS, "the verdicts before " + position + " are missing");
            LOG.info("Asking for the verdicts before {}", position);
            verdicts.ask();
        } else {
            needSnapshot(position);
        }
    }

    private void needSnapshot(final Gtid position) {
        missed.end();
        if (!verdicts.isAnswered() && node.members().isHopeless(node.self(), "")) {
            lacking = position;
            node.enter(NodePhase.AWAIT_VERDICTS, "no member is of this server's kind, and data that is copied will need the verdicts");
            verdicts.ask();
            return;
        }
        LOG.info("State transfer required: group state {}:{}, local state {}", joinView.group(), joinView.seqno(), position);
        target = Gtid.UNDEFINED;
        if (!connectedShown) {
            connectedShown = true;
            node.showEntered(joinView);
        }
        node.enter(NodePhase.AWAIT_REQUEST, "a snapshot is needed");
        node.show(NodeState.JOINER, "Joining: preparing for State Transfer");
        if (early != null && asked) {
            arrived(early);
        } else {
            node.application().onStateRequestNeeded();
        }
    }

    /** The application's answer to onStateRequestNeeded. */
    public void requestAnswered(final int code, final byte[] bytes, final Gtid position, final long nowNs) {
        if (node.phase() != NodePhase.AWAIT_REQUEST) {
            return;
        }
        if (code != 0 || bytes.length == 0) {
            final String why = code != 0 ? "the server's preparation failed with code " + code
                : "the server is running already and cannot take one; restart it so that it takes a snapshot";
            fail("State transfer is required (group " + joinView.group() + ":" + joinView.seqno() + ", here " + position + "), but " + why);
            return;
        }
        node.enter(NodePhase.AWAIT_SNAPSHOT, "the application waits for a snapshot");
        final boolean again = asked;
        asked = false;
        request.ready(bytes, position, again, nowNs);
        final List<Word> heard = List.copyOf(words);
        words.clear();
        heard.forEach(word -> donorSays(word.from, word.gives, nowNs));
        tick(nowNs);
    }

    /** Tells whether the application waits in {@code phase}. One that is gone waits for nothing: it enters anew when it is back. */
    private boolean isIn(final NodePhase phase) {
        return node.application() != null && node.phase() == phase;
    }

    /** Repeats what got no answer. */
    public void tick(final long nowNs) {
        if (!node.isPrimary()) {
            return;
        }
        if (isIn(NodePhase.AWAIT_SNAPSHOT)) {
            failIf(request.tick(nowNs));
        } else if (isIn(NodePhase.AWAIT_VERDICTS)) {
            verdicts.tick(nowNs);
        }
    }

    /** An own message was not sent. */
    public void rejected(final TransferMessage message) {
        if (message instanceof TransferMessage.StateRequest) {
            request.rejected();
            requestSettled();
        } else if (message instanceof TransferMessage.VerdictsRequest) {
            verdicts.requestLost();
        } else {
            donation.rejected(message);
        }
    }

    /** An own state request is ordered. */
    public void ownRequestOrdered(final long index, final long seqno, final TransferMember chosen, final long nowNs) {
        if (!isIn(NodePhase.AWAIT_SNAPSHOT)) {
            return;
        }
        if (request.isTrivial()) {
            received(new Gtid(joinView.group(), seqno));
        } else {
            failIf(request.ordered(chosen, index, seqno, nowNs));
            requestSettled();
        }
    }

    private void requestSettled() {
        if (early != null && !asked && node.application() != null) {
            arrived(early);
        }
    }

    /** A view: whoever was asked for verdicts may be gone. */
    public void view(final RingView view, final long nowNs) {
        // The view of the entry itself is older than what is asked for in it.
        if (joinView == null || view.index() != joinView.index()) {
            verdicts.requestLost();
        }
        donation.view();
        request.view(nowNs);
        membersChanged(nowNs);
    }

    /** A view without this node. A donor may go and come back while this node is away. */
    public void missedView(final long nowNs) {
        if (isIn(NodePhase.AWAIT_SNAPSHOT)) {
            request.missedView(nowNs);
        }
        membersChanged(nowNs);
    }

    /** The donor may be gone, or its server; and so may be whoever was to give verdicts. */
    public void membersChanged(final long nowNs) {
        verdicts.membersChanged();
        if (isIn(NodePhase.AWAIT_SNAPSHOT)) {
            request.membersChanged(nowNs);
        }
    }

    /** {@code from} says whom it gives a snapshot, or how that ended. */
    public void donorSays(final MemberId from, final TransferMessage.Gives gives, final long nowNs) {
        if (isIn(NodePhase.AWAIT_REQUEST) && request.isAbout(gives) && (asked || !request.isOwn(gives))) {
            words.removeIf(word -> word.from.equals(from));
            words.add(new Word(from, gives));
        }
        if (isIn(NodePhase.AWAIT_SNAPSHOT) && request.isAbout(gives) && node.members().member(from) != null) {
            failIf(request.donorSays(from, gives, nowNs));
        }
    }

    private void failIf(final String why) {
        if (why != null) {
            fail(why);
        }
    }

    /** Verdicts for this node. */
    public void verdictsCame(final TransferMessage.Verdicts answer) {
        if (!verdicts.answered(answer)) {
            return;
        }
        if (isIn(NodePhase.AWAIT_SNAPSHOT)) {
            verdicts.keepAnswer();
        } else if (isIn(NodePhase.AWAIT_VERDICTS) && lacking != null) {
            final Gtid position = lacking;
            lacking = null;
            verdicts.keepAnswer();
            needSnapshot(position);
        } else if (isIn(NodePhase.AWAIT_VERDICTS)) {
            proceed();
        }
    }

    /**
     * The application has a snapshot, or failed to take it: answers {@code call}, at the latest when the node is in a view and knows
     * what became of its request.
     */
    public void snapshotReceived(final long call, final Gtid position, final int code) {
        final Arrival arrival = new Arrival(call, position, code);
        if (asked ? node.phase() != NodePhase.AWAIT_REQUEST : node.phase() == NodePhase.AWAIT_SNAPSHOT && request.isUnderWay()) {
            early = arrival;
        } else {
            arrived(arrival);
        }
    }

    private void arrived(final Arrival arrival) {
        if (asked) {
            asked = false;
            node.enter(NodePhase.AWAIT_SNAPSHOT,
                "the application has the snapshot that an earlier process asked for"); // its request does not matter any more
        }
        early = null;
        final String refused = take(arrival.position, arrival.code);
        node.answer(arrival.call, refused == null ? WsrepStatus.OK : WsrepStatus.CONN_FAIL, refused == null ? "" : refused);
    }

    /** Why it is of no use, or null. */
    private String take(final Gtid position, final int code) {
        if (node.phase() != NodePhase.AWAIT_SNAPSHOT) {
            return "no snapshot was awaited";
        }
        if (code != 0) {
            node.show(NodeState.JOINER, "Joining: State Transfer failed");
            fail("the server could not take the snapshot, code " + code);
            return null;
        }
        if (!position.uuid().equals(joinView.group()) || position.seqno() < 0) {
            fail("the snapshot is at " + position + ", but the group's history is " + joinView.group());
            return "wrong history";
        }
        final String mistrust = request.mistrust(position.seqno());
        if (mistrust != null) {
            fail(mistrust);
            return mistrust;
        }
        received(position);
        return null;
    }

    private void received(final Gtid position) {
        LOG.info("Snapshot received: {}", position);
        target = position;
        node.copied(request.donor(), position.seqno());
        if (logHolds(position.seqno())) {
            proceed();
        } else {
            fail("the snapshot is at " + position + ", older than the log, which begins after seqno " + node.log().baseSeqno());
        }
    }

    private void proceed() {
        if (verdicts.suffice(target.seqno())) {
            feed();
        } else if (node.phase() == NodePhase.AWAIT_SNAPSHOT) {
            node.enter(NodePhase.AWAIT_VERDICTS, "the verdicts before " + target + " are missing");
            verdicts.ask();
        } else {
            needSnapshot(target);
        }
    }

    private void feed() {
        final long from = target.seqno();
        verdicts.deliverAfter(from);
        node.enter(NodePhase.FEEDING, "the application is at " + target);
        fed = true;
        node.fed(target, donation.isOpen());
        if (!connectedShown && from != joinView.seqno() - 1) {
            connectedShown = true;
            node.showEntered(joinView);
            node.showPosition(target, joinView);
        }
    }

    /**
     * The group has given up the history in which a snapshot may be on its way. That copy could pass for one of the new history, whose
     * seqnos are the same, so the server has to start over.
     */
    public void historyGivenUp() {
        if (isIn(NodePhase.AWAIT_SNAPSHOT) && (request.isUnderWay() || !request.donor().equals(MemberId.NONE))) {
            fail("the group continues another history, of which the donor could not give a snapshot. Start the server again");
        }
    }

    /** This node cannot become a member with data. */
    public void fail(final String why) {
        LOG.error("State transfer to this node failed: {}", why);
        asked = false;
        node.stop(why);
    }
}
