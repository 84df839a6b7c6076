// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.sidecar.store;

import io.carillon.wsrep.Gtid;
import io.carillon.wsrep.NodeState;
import io.carillon.wsrep.RejectReason;
import io.carillon.wsrep.ReplicatedApplication;
import io.carillon.wsrep.ReplicationEngine;
import io.carillon.wsrep.View;
import io.carillon.wsrep.WsrepStatus;
import java.util.HashMap;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.agrona.DirectBuffer;
import org.agrona.ExpandableArrayBuffer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The store as the engine sees it: gives decided changes to the {@link Applier}, and answers to those who wait for them.
 *
 * <p><b>Threading:</b> the engine's thread.
 */
final class StoreMember implements ReplicatedApplication {
    private static final Logger LOG = LoggerFactory.getLogger(StoreMember.class);

    /** A commit without its verdict; {@code large} null: it is sent. */
    private record Commit(byte[] changes, LargeWriteSet large, CompletableFuture<Void> answer) {
    }

    private final Consumer<String> failed;
    private final Applier applier;
    private final SnapshotTransfer transfer;
    private final Map<Long, Commit> commits = new HashMap<>();
    private final Map<Long, CompletableFuture<Long>> syncPoints = new HashMap<>();
    private final Map<Long, CompletableFuture<Void>> calls = new HashMap<>();
    private final CompletableFuture<Void> left = new CompletableFuture<>();
    private ReplicationEngine engine;
    private UUID group = Gtid.UNDEFINED_UUID;
    private long nextCall;
    private CompletableFuture<Void> synced = new CompletableFuture<>();
    private volatile boolean isSynced;
    private volatile int members;
    /** Why nobody will be answered any more; null while the node works. */
    private StoreException gone;
    private ExpandableArrayBuffer large;
    private int largeLength;
    private int largeExpected;
    private long largeSeqno;

    /** {@code failed} is told why the node may not go on with its data. */
    StoreMember(final Applier applier, final SnapshotTransfer transfer, final Consumer<String> failed) {
        this.failed = failed;
        this.applier = applier;
        this.transfer = transfer;
    }

    void engine(final ReplicationEngine replicator) {
        engine = replicator;
    }

    // ---- what the store wants

    /** Joins; done when the node has caught up. Only who {@code isNew} begins a cluster: any other goes on in its own. */
    CompletableFuture<Void> connect(final StoreConfig config, final boolean isNew) {
        final CompletableFuture<Void> connected = new CompletableFuture<>();
        calls.put(++nextCall, connected);
        final String members = config.members().isEmpty() ? config.address() : config.members();
        engine.connect(nextCall, config.cluster(), "gcomm://" + members, "", config.bootstrap() && isNew);
        return connected.thenCompose(done -> synced);
    }

    /** Leaves in order. */
    CompletableFuture<Void> disconnect() {
        engine.disconnect(++nextCall);
        return left;
    }

    /** Any thread. */
    boolean isSynced() {
        return isSynced;
    }

    /** Any thread. */
    int members() {
        return members;
    }

    /** The seqno that a read must see to miss nothing that was acknowledged before. */
    void syncPoint(final CompletableFuture<Long> answer) {
        if (gone != null) {
            answer.completeExceptionally(gone);
            return;
        }
        syncPoints.put(++nextCall, answer);
        engine.syncPoint(nextCall);
    }

    /**
     * Has a write set decided; {@code answer} is completed when its changes are in the data.
     *
     * @param writeSet with its sections behind the header, {@code length} bytes.
     * @param header the same for the case that it travels in pieces; null if it does not.
     * @param changes its data section.
     */
    void commit(final DirectBuffer writeSet, final int length, final DirectBuffer header, final byte[] changes,
        final CompletableFuture<Void> answer) {
        if (gone != null) {
            answer.completeExceptionally(gone);
            return;
        }
        final long call = ++nextCall;
        if (header == null) {
            commits.put(call, new Commit(changes, null, answer));
            engine.submit(call, writeSet, 0, length);
            return;
        }
        final LargeWriteSet pieces = new LargeWriteSet(call, writeSet, length, header);
        commits.put(call, new Commit(changes, pieces, answer));
        pieces.begin(engine);
    }

    /** The applier has come further. */
    void progress() {
        engine.progress(applier.position().seqno(), applier.waiting());
    }

    // ---- decisions, in order

    @Override
    public void onVerdict(final long call, final long seqno, final long dependsOn, final boolean commit, final long conflict) {
        final Commit decided = commits.remove(call);
        final Gtid position = new Gtid(group, seqno);
        if (commit) {
            applier.add(position, decided.changes, decided.answer);
        } else {
            applier.add(position, null, null);
            decided.answer.completeExceptionally(new StoreException(StoreException.Reason.CONFLICT,
                conflict < 0 ? "the transaction was open for too long" : "transaction " + conflict + " of this cluster committed first"));
        }
    }

    @Override
    public void onWriteSet(final long seqno, final long dependsOn, final int flags, final boolean certified, final UUID origin,
        final long trxId, final long connectionId, final long dataLength, final DirectBuffer data, final int offset, final int length) {
        if (!certified) {
            onSkip(seqno);
            return;
        }
        large = new ExpandableArrayBuffer((int)dataLength);
        largeExpected = (int)dataLength;
        largeLength = 0;
        largeSeqno = seqno;
        onWriteSetPart(data, offset, length);
    }

    @Override
    public void onWriteSetPart(final DirectBuffer data, final int offset, final int length) {
        large.putBytes(largeLength, data, offset, length);
        largeLength += length;
        if (largeLength == largeExpected) {
            final byte[] changes = new byte[largeLength];
            large.getBytes(0, changes);
            large = null;
            applier.add(new Gtid(group, largeSeqno), changes, null);
        }
    }

    @Override
    public void onSkip(final long seqno) {
        applier.add(new Gtid(group, seqno), null, null);
    }

    @Override
    public void onView(final View view, final ViewUse use) {
        members = view.status() == View.Status.PRIMARY ? view.members().size() : 0;
        if (view.status() == View.Status.PRIMARY && (use == ViewUse.CHANGE || use == ViewUse.CONNECTED)) {
            group = view.stateId().uuid();
            onSkip(view.stateId().seqno());
        } else if (use == ViewUse.SYNTHETIC) {
            group = view.stateId().uuid();
        }
    }

    @Override
    public boolean isFeedFull() {
        return applier.isFull();
    }

    // ---- copies of the data

    @Override
    public void onStateRequestNeeded() {
        final Gtid position = applier.position();
        transfer.await(request -> engine.stateRequest(0, request, position), arrived -> {
            group = arrived.uuid();
            engine.snapshotReceived(outcomeCall(), arrived, arrived.isDefined() ? 0 : -1);
        });
    }

    @Override
    public void onDonate(final Gtid position, final byte[] request, final boolean bypass) {
        transfer.send(request, (sent, code) -> engine.snapshotSent(outcomeCall(), sent, code));
    }

    /** A call that tells what became of a copy. Nobody waits for the answer, so that a refusal goes to the log. */
    private long outcomeCall() {
        final CompletableFuture<Void> answer = new CompletableFuture<>();
        answer.whenComplete((taken, refusal) -> {
            if (refusal != null && gone == null) {
                LOG.warn("State transfer: {}", refusal.getMessage());
            }
        });
        calls.put(++nextCall, answer);
        return nextCall;
    }

    // ---- the node's life

    @Override
    public void onSynced() {
        synced.complete(null);
    }

    @Override
    public void onState(final NodeState newState, final String comment) {
        // A donor returns to SYNCED by way of JOINED, and has missed nothing. A node that is too far behind has another comment.
        final boolean endsDonation = isSynced && newState == NodeState.JOINED && comment.equals(NodeState.JOINED.comment());
        isSynced = gone == null && (newState == NodeState.SYNCED || newState == NodeState.DONOR || endsDonation);
    }

    @Override
    public void onFragmentOrdered(final long call, final int number) {
        final Commit commit = commits.get(call);
        if (commit != null) {
            commit.large.next(engine);
        }
    }

    @Override
    public void onRejected(final long call, final RejectReason reason, final String text) {
        final Commit commit = commits.remove(call);
        if (commit == null) {
            return;
        }
        if (commit.large != null) {
            commit.large.stop();
        }
        commit.answer.completeExceptionally(new StoreException(switch (reason) {
            case FATE_UNKNOWN -> StoreException.Reason.UNKNOWN;
            case TOO_LARGE -> StoreException.Reason.TOO_LARGE;
            default -> StoreException.Reason.UNAVAILABLE;
        }, text));
    }

    @Override
    public void onSyncPoint(final long call, final long seqno) {
        final CompletableFuture<Long> answer = syncPoints.remove(call);
        if (seqno < 0) {
            answer.completeExceptionally(new StoreException(StoreException.Reason.UNAVAILABLE, "the node is not in the majority"));
        } else {
            answer.complete(seqno);
        }
    }

    @Override
    public void onResult(final long call, final WsrepStatus status, final long value, final String text) {
        final CompletableFuture<Void> answer = calls.remove(call);
        if (answer != null && status == WsrepStatus.OK) {
            answer.complete(null);
        } else if (answer != null) {
            answer.completeExceptionally(new StoreException(StoreException.Reason.UNAVAILABLE, text));
        }
    }

    @Override
    public void onInconsistent(final String reason) {
        applier.forget(() -> failed.accept(reason));
    }

    @Override
    public void onFinal() {
        left.complete(null);
        end("the node has left its cluster");
    }

    /** Nobody who waits will be answered any more. Only the first reason counts. */
    void end(final String why) {
        if (gone != null) {
            return;
        }
        transfer.giveUp();
        isSynced = false;
        gone = new StoreException(StoreException.Reason.UNAVAILABLE, why);
        commits.values().forEach(commit -> commit.answer.completeExceptionally(new StoreException(StoreException.Reason.UNKNOWN, why)));
        syncPoints.values().forEach(answer -> answer.completeExceptionally(gone));
        calls.values().forEach(answer -> answer.completeExceptionally(gone));
        synced.completeExceptionally(gone);
    }
}
