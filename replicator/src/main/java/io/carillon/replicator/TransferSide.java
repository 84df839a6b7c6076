// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.replicator;

import io.carillon.group.MemberId;
import io.carillon.group.RingLog;
import io.carillon.group.RingView;
import io.carillon.group.ViewReader;
import io.carillon.replicator.members.MemberState;
import io.carillon.replicator.message.Control;
import io.carillon.sst.TransferContext;
import io.carillon.sst.TransferMembers;
import io.carillon.sst.TransferMessage;
import io.carillon.wsrep.Gtid;
import io.carillon.wsrep.NodePhase;
import io.carillon.wsrep.NodeState;
import io.carillon.wsrep.ReplicatedApplication;
import io.carillon.wsrep.ReplicatedApplication.ViewUse;
import io.carillon.wsrep.WsrepStatus;
import java.util.UUID;

/** The node as its state transfers see it. */
final class TransferSide implements TransferContext {
    private final ReplicatorContext node;
    private final ViewReader views;

    TransferSide(final ReplicatorContext node, final ViewReader views) {
        this.node = node;
        this.views = views;
    }

    @Override
    public long nowNs() {
        return node.now();
    }

    @Override
    public MemberId self() {
        return node.self();
    }

    @Override
    public RingLog log() {
        return node.log();
    }

    @Override
    public TransferMembers members() {
        return node.state;
    }

    @Override
    public UUID history() {
        return node.groupUuid;
    }

    @Override
    public NodePhase phase() {
        return node.lifecycle.phase();
    }

    @Override
    public void enter(final NodePhase next, final String why) {
        node.lifecycle.enter(next, why);
    }

    @Override
    public boolean isPrimary() {
        return node.lifecycle.primary;
    }

    @Override
    public long waitPrimaryNs() {
        return node.config.waitPrimaryNs();
    }

    @Override
    public boolean awaitsFounder() {
        final MemberState founder = node.state.member(node.firstStart.founder(views));
        return founder != null && founder.isEntering();
    }

    @Override
    public ReplicatedApplication application() {
        return node.application;
    }

    @Override
    public UUID session() {
        return node.local.session.session();
    }

    @Override
    public long released() {
        return node.progress.released;
    }

    @Override
    public void show(final NodeState state, final String comment) {
        node.local.show(state, comment);
    }

    @Override
    public void showEntered(final RingView joinView) {
        node.application.onView(node.toView(joinView, new Gtid(joinView.group(), joinView.seqno())), ViewUse.CONNECTED_ONLY);
    }

    @Override
    public void showPosition(final Gtid position, final RingView joinView) {
        node.application.onView(new SyntheticView(node, views).at(position, joinView), ViewUse.SYNTHETIC);
    }

    @Override
    public void answer(final long call, final WsrepStatus status, final String text) {
        node.answer(call, status, text);
    }

    @Override
    public void stop(final String why) {
        node.takeover.end();
        node.stop(why);
    }

    @Override
    public void snapshotRequested() {
        node.data.snapshotRequested();
        node.saved.requested();
    }

    @Override
    public void snapshotRefused() {
        node.saved.refused();
    }

    @Override
    public void snapshotBegins() {
        node.saved.replaced();
        node.saved.adopt();
    }

    @Override
    public void copied(final MemberId from, final long through) {
        node.progress.copiedFrom = from;
        node.progress.copiedThrough = through;
    }

    @Override
    public void fed(final Gtid position, final boolean gives) {
        node.takeover.end();
        // A server that goes on with another sidecar, or connection, is fed behind what it received; it may have committed less.
        final NodeSession session = node.local.session;
        final long committed = session.received() >= 0 ? Math.min(position.seqno(), session.released()) : position.seqno();
        node.progress.released = Math.max(node.progress.released, committed);
        node.saved.restored(position.uuid());
        node.data.fed();
        node.dataWait.reset();
        node.saved.adopt();
        if (gives) {
            node.local.be(NodeState.DONOR, node.local.serverDesync + 1);
        }
    }

    @Override
    public void send(final TransferMessage message, final long call) {
        node.send(new Control.Transfer(message), call);
    }

    @Override
    public void resynced() {
        node.local.resynced();
    }
}
