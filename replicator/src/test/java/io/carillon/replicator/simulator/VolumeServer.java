// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.replicator.simulator;

import io.carillon.certification.WriteSetBuilder;
import io.carillon.replicator.NodeSession;
import io.carillon.replicator.Replicator;
import io.carillon.wsrep.Gtid;
import io.carillon.wsrep.KeyType;
import io.carillon.wsrep.NodeState;
import io.carillon.wsrep.RejectReason;
import io.carillon.wsrep.ReplicatedApplication;
import io.carillon.wsrep.View;
import io.carillon.wsrep.WriteSetFlags;
import io.carillon.wsrep.WsrepStatus;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.Map;
import java.util.UUID;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/** A server whose clients insert numbered rows into its {@link DataVolume}. Like MariaDB, it takes a snapshot only while it starts. */
final class VolumeServer implements ReplicatedApplication {
    private static final long CONNECT = 1;
    private static final long DISCONNECT = 2;

    private final OperatorRun run;
    private final OperatedNode node;
    private final DataVolume volume;
    private final VirtualLoop loop;
    private final Replicator replicator;
    private final UUID session;
    private final WriteSetBuilder builder = new WriteSetBuilder();
    private final Map<Long, Integer> rowOfCall = new HashMap<>();
    private long call = DISCONNECT;
    private boolean hasOpenedData;
    private long skipped = -1;

    VolumeServer(final OperatorRun run, final OperatedNode node, final VirtualLoop loop, final Replicator replicator) {
        this.run = run;
        this.node = node;
        this.loop = loop;
        this.replicator = replicator;
        volume = node.volume;
        session = new UUID(run.time.nowNs(), run.random.nextLong());
    }

    void connect(final String url, final boolean newCluster) {
        replicator.attach(new NodeSession(session, node.name, node.name, volume, volume.position, -1, -1, new long[0]), this);
        replicator.describeProduct("MariaDB 11.8.9");
        replicator.connect(CONNECT, "shop", url, "", newCluster);
    }

    void shutDown() {
        loop.execute(() -> replicator.disconnect(DISCONNECT));
    }

    void insert(final int row) {
        final byte[] data = Integer.toString(row).getBytes(StandardCharsets.UTF_8);
        builder.begin(WriteSetFlags.TRX_START | WriteSetFlags.TRX_END).ids(++call, 1).lastSeen(volume.position.seqno())
            .key(KeyType.EXCLUSIVE, data, data, data).data(new UnsafeBuffer(data), 0, data.length);
        rowOfCall.put(call, row);
        final int length = builder.build();
        replicator.submit(call, builder.buffer(), 0, length);
        loop.again();
    }

    private void committed(final long seqno) {
        run.require(seqno == Math.max(volume.position.seqno(), skipped) + 1,
            node.name + " is given seqno " + seqno + " after " + volume.position);
        volume.position = new Gtid(volume.position.uuid(), seqno);
        loop.execute(() -> replicator.progress(seqno, 0));
    }

    @Override
    public void onVerdict(final long ownCall, final long seqno, final long dependsOn, final boolean commit, final long conflict) {
        committed(seqno);
        if (commit) {
            volume.rows.set(rowOfCall.get(ownCall));
            run.ledger.acknowledged(rowOfCall.get(ownCall), volume.position);
        }
    }

    @Override
    public void onWriteSet(final long seqno, final long dependsOn, final int flags, final boolean certified, final UUID origin,
        final long trxId, final long connectionId, final long dataLength, final DirectBuffer data, final int offset, final int length) {
        committed(seqno);
        if (certified) {
            volume.rows.set(data.parseIntAscii(offset, length));
        }
    }

    @Override
    public void onSkip(final long seqno) {
        skipped = seqno; // only the node's own leave is skipped, and that is in no table
        loop.execute(() -> replicator.progress(seqno, 0));
    }

    @Override
    public void onView(final View view, final ViewUse use) {
        run.require(use == ViewUse.CHANGE || view.ownIndex() >= 0, node.name + " is not in its first view");
        if (view.status() != View.Status.PRIMARY || use == ViewUse.CONNECTED_ONLY) {
            return;
        }
        run.require(volume.isInitialised, node.name + " is told to start without system tables");
        hasOpenedData = true;
        if (use == ViewUse.CONNECTED) {
            if (!view.stateId().uuid().equals(volume.position.uuid())) {
                run.note(node.name + " begins " + view.stateId() + " with the rows " + volume.rows);
                run.ledger.begun(view.stateId().uuid(), volume);
            }
            volume.position = new Gtid(view.stateId().uuid(), view.stateId().seqno() - 1);
        }
        if (use != ViewUse.SYNTHETIC) {
            committed(view.stateId().seqno());
        }
    }

    @Override
    public void onStateRequestNeeded() {
        final byte[] request = hasOpenedData ? new byte[0] : session.toString().getBytes(StandardCharsets.UTF_8);
        loop.execute(() -> replicator.stateRequest(0, request, volume.position));
    }

    @Override
    public void onDonate(final Gtid at, final byte[] request, final boolean bypass) {
        final UUID joiner = UUID.fromString(new String(request, StandardCharsets.UTF_8));
        final DataVolume snapshot = volume.copyFor(node);
        loop.later(run.random.spread(10 * VirtualTime.MS, 500 * VirtualTime.MS), () -> {
            run.nodes.stream().map(other -> other.server).filter(server -> server != null && server.session.equals(joiner))
                .forEach(server -> server.loop.execute(() -> server.receive(snapshot)));
            replicator.snapshotSent(++call, snapshot.position, 0);
        });
    }

    private void receive(final DataVolume snapshot) {
        if (hasOpenedData) {
            return;
        }
        run.note(node.name + " replaces " + volume.rows + " at " + volume.position + " with " + snapshot.rows + " at " + snapshot.position);
        run.ledger.replacing(node, snapshot);
        hasOpenedData = true;
        volume.rows = snapshot.rows;
        volume.position = snapshot.position;
        volume.isInitialised = true;
        volume.isGivenUp = false;
        replicator.snapshotReceived(++call, snapshot.position, 0);
    }

    @Override
    public void onResult(final long answered, final WsrepStatus status, final long value, final String text) {
        if (answered == DISCONNECT || (answered == CONNECT && status != WsrepStatus.OK)) {
            exit(text);
        }
    }

    @Override
    public void onInconsistent(final String reason) {
        exit(reason);
    }

    private void exit(final String why) {
        loop.later(50 * VirtualTime.MS, () -> node.exit(why));
    }

    @Override
    public void onRejected(final long ownCall, final RejectReason reason, final String text) {
        rowOfCall.remove(ownCall);
    }

    @Override
    public boolean isFeedFull() {
        return false;
    }

    @Override
    public void onWriteSetPart(final DirectBuffer data, final int offset, final int length) {
        throw new AssertionError("no write set is large");
    }

    @Override
    public void onFragmentOrdered(final long ownCall, final int number) {
        throw new AssertionError("no write set is large");
    }

    @Override
    public void onSyncPoint(final long ownCall, final long seqno) {
        throw new AssertionError("no client reads");
    }

    @Override
    public void onSynced() {
        run.note(node.name + " is synced at " + volume.position);
    }

    @Override
    public void onState(final NodeState state, final String comment) {
        // The operator asks the replicator.
    }

    @Override
    public void onFinal() {
        // The server exits with the answer to its call.
    }
}
