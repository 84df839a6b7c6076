// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.backup.restore;

import io.carillon.backup.feed.FeedRecord;
import io.carillon.mysql.ipc.Hello;
import io.carillon.mysql.ipc.ServerHealth;
import io.carillon.mysql.ipc.SessionHost;
import io.carillon.wsrep.Gtid;
import io.carillon.wsrep.LongDdl;
import io.carillon.wsrep.LostTransaction;
import io.carillon.wsrep.Member;
import io.carillon.wsrep.Metric;
import io.carillon.wsrep.MetricSink;
import io.carillon.wsrep.NodeState;
import io.carillon.wsrep.RejectReason;
import io.carillon.wsrep.ReplicatedApplication;
import io.carillon.wsrep.ReplicatedApplication.ViewUse;
import io.carillon.wsrep.ReplicationEngine;
import io.carillon.wsrep.View;
import io.carillon.wsrep.WriteSetLayout;
import io.carillon.wsrep.WsrepStatus;
import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.Deque;
import java.util.List;
import java.util.UUID;
import java.util.stream.Stream;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * The group as a restore's server sees it: it delivers archived records, and orders nothing.
 *
 * <p><b>Threading:</b> the engine's thread. The restore's thread hears of it through {@link FeedNews}.
 */
final class FeedEngine implements ReplicationEngine, SessionHost.Attachment {
    private static final String READ_ONLY = "this server follows an archive, and takes no writes before carillon restore --finish";

    private final Hello hello;
    private final ReplicatedApplication server;
    private final FeedNews news;
    /** {@link RestoreFeed} adds a batch only when the former one has left. */
    private final Deque<FeedRecord> waiting = new ArrayDeque<>();
    private final UnsafeBuffer bytes = new UnsafeBuffer();
    private UUID self;
    private long connectCall;
    private long fed;
    private boolean isConnected;

    FeedEngine(final Hello hello, final ReplicatedApplication server, final FeedNews news) {
        this.hello = hello;
        this.server = server;
        this.news = news;
        self = hello.session();
        fed = hello.state().seqno();
    }

    /** Answers the server's connect with the view that was in force at its position. */
    void admit(final View inForce) {
        final View first = withSelf(inForce, hello.state());
        server.onResult(connectCall, WsrepStatus.OK, 0, "");
        server.onView(first, ViewUse.CONNECTED_ONLY);
        server.onView(first, ViewUse.SYNTHETIC);
        server.onState(NodeState.SYNCED, NodeState.SYNCED.comment());
        server.onSynced();
        isConnected = true;
    }

    /** The archived members stay in each view, so the server rolls back exactly those streaming transactions that they rolled back. */
    private View withSelf(final View view, final Gtid position) {
        final Member own = new Member(self, hello.nodeName(), "");
        // Without their addresses, no tool that asks this server for its cluster reaches the live nodes.
        final List<Member> members = Stream.concat(Stream.of(own), view.members().stream()
            .map(member -> new Member(member.id(), member.name(), ""))).sorted(Comparator.comparing(each -> each.id().toString())).toList();
        return new View(position, view.number(), View.Status.PRIMARY, members.indexOf(own), view.protocol(), members, view.isMixed(),
            view.mySqlVersions());
    }

    void add(final List<FeedRecord> batch) {
        waiting.addAll(batch);
        deliver();
    }

    private void deliver() {
        while (isConnected && !waiting.isEmpty() && !server.isFeedFull()) {
            deliver(waiting.remove());
            if (waiting.isEmpty()) {
                news.batchTaken();
            }
        }
    }

    private void deliver(final FeedRecord record) {
        fed = record.seqno();
        switch (record) {
            case FeedRecord.ViewChange change -> server.onView(withSelf(change.view(), change.view().stateId()), ViewUse.CHANGE);
            case FeedRecord.WriteSet head -> {
                if (head.names().length > 0 && head.names().length <= WriteSetLayout.NAMES_DELIVERED_MAX) {
                    bytes.wrap(head.names());
                    server.onNames(bytes, 0, bytes.capacity());
                }
                bytes.wrap(head.data());
                server.onWriteSet(head.seqno(), head.dependsOn(), head.flags(), head.commits(), head.origin(), head.transaction(),
                    head.connection(), head.dataLength(), bytes, 0, bytes.capacity());
            }
            case FeedRecord.Part part -> {
                bytes.wrap(part.data());
                server.onWriteSetPart(bytes, 0, bytes.capacity());
            }
            default -> throw new IllegalArgumentException("a server is not fed " + record);
        }
    }

    @Override
    public void identify(final UUID member) {
        self = member;
    }

    @Override
    public void connect(final long call, final String clusterName, final String url, final String donor, final boolean bootstrap) {
        connectCall = call;
        news.connects(hello.state());
    }

    @Override
    public void reconnect(final String clusterName, final String url, final String donor) {
        news.fail("the server's connection to the restore has broken");
    }

    @Override
    public void disconnect(final long call) {
        isConnected = false;
        server.onFinal();
        server.onResult(call, WsrepStatus.OK, 0, "");
        news.fail("the server has stopped applying write sets");
    }

    @Override
    public void giveUp() {
        isConnected = false;
        news.fail("the server has given up");
    }

    @Override
    public void detach() {
        isConnected = false;
    }

    @Override
    public void progress(final long released, final int queueLength) {
        news.released(released);
        deliver();
    }

    @Override
    public void vote(final long seqno, final long hash, final String error) {
        news.voted(seqno, error.replace("\0", "").strip());
    }

    @Override
    public void submit(final long call, final DirectBuffer writeSet, final int offset, final int length) {
        if (call != 0) {
            server.onRejected(call, RejectReason.TOO_FEW_VOTERS, READ_ONLY);
        }
    }

    @Override
    public void fragment(final long call, final int number, final DirectBuffer part, final int offset, final int length) {
        submit(call, part, offset, length);
    }

    @Override
    public void longDdl(final long call, final LongDdl ddl) {
        if (call != 0) {
            server.onResult(call, WsrepStatus.NOT_ALLOWED, 0, "nothing passes DDL in a restore");
        }
    }

    @Override
    public void syncPoint(final long call) {
        server.onSyncPoint(call, fed);
    }

    @Override
    public void desync(final long call, final boolean desync) {
        server.onResult(call, WsrepStatus.OK, 0, "");
    }

    @Override
    public void setOptions(final long call, final String text) {
        server.onResult(call, WsrepStatus.OK, 0, options());
    }

    @Override
    public void health(final ServerHealth health) {
        news.ready(isConnected && health.accepts() && health.isReady());
    }

    @Override
    public void status(final MetricSink into) {
        into.add(Metric.GCOMM_UUID, self.toString());
    }

    @Override
    public ReplicationEngine engine() {
        return this;
    }

    @Override
    public String options() {
        return hello.options();
    }

    @Override
    public String version() {
        return "restore";
    }

    // The remaining calls are about own write sets, snapshots and peers, of which this server has none.

    @Override
    public void withdraw(final long call) {
    }

    @Override
    public void revoke(final long call) {
    }

    @Override
    public void lost(final LostTransaction transaction) {
    }

    @Override
    public void stateRequest(final int code, final byte[] request, final Gtid position) {
    }

    @Override
    public void snapshotReceived(final long call, final Gtid position, final int code) {
    }

    @Override
    public void snapshotSent(final long call, final Gtid position, final int code) {
    }

    @Override
    public void describe(final int protocol, final int gtidDomain, final boolean isSure) {
    }

    @Override
    public void peerAnswered(final long number, final boolean admitted) {
    }

    @Override
    public void resetStatus() {
    }
}
