// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.sidecar.store;

import io.carillon.replicator.node.EmbeddedNode;
import io.carillon.sidecar.store.StoreException.Reason;
import io.carillon.sidecar.store.StoreTransaction.Isolation;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import org.agrona.DirectBuffer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One node of a replicated store. All nodes take reads and writes; what {@link StoreTransaction#commit} has returned for is
 * on a majority of them, and seen by whatever begins later on any node.
 *
 * <p><b>Threading:</b> any thread.
 */
public final class Store implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Store.class);

    private final StoreConfig config;
    private final StoreData data;
    /** It was never in a cluster. */
    private final boolean isNew;
    private final Applier applier;
    private final SnapshotTransfer transfer;
    private final EmbeddedNode node;
    private final StoreMember member;
    private final AtomicBoolean closed = new AtomicBoolean();
    private final CompletableFuture<String> ended = new CompletableFuture<>();

    private Store(final StoreConfig config) {
        this.config = config;
        final Path directory = config.directory();
        data = new StoreData(directory.resolve("data"));
        try {
            SnapshotTransfer.removeLeftovers(directory);
            isNew = data.isNew();
            applier = new Applier(config.name(), data, this::progress,
                failure -> fail("its data cannot be changed: " + failure.getMessage()));
        } catch (final RuntimeException e) {
            data.close();
            throw e;
        }
        transfer = new SnapshotTransfer(data, applier, directory, config.host(), this::execute);
        member = new StoreMember(applier, transfer, this::fail);
        try {
            node = new EmbeddedNode(config.name(), directory.resolve("log"), "gmcast.listen_addr=tcp://" + config.address()
                + ";pc.wait_prim_timeout=" + config.patience() + ";carillon.outage_wait=0;" + config.options(), data.position(), member,
                this::fail);
        } catch (final RuntimeException e) {
            closeData();
            throw e;
        }
        node.execute(() -> member.engine(node.engine()));
    }

    /**
     * Opens the node and waits until it has all that was committed. Throws {@link StoreException} if it comes into no cluster
     * in time, {@link IllegalArgumentException} for a setting that is wrong, {@link java.io.UncheckedIOException} for a directory that
     * cannot be used: no room, say.
     */
    public static Store open(final StoreConfig config) {
        final Store store = new Store(config);
        try {
            final CompletableFuture<Void> synced = new CompletableFuture<>();
            store.node.execute(() -> store.member.connect(config, store.isNew).whenComplete((done, failure) -> {
                if (failure == null) {
                    synced.complete(null);
                } else {
                    synced.completeExceptionally(failure);
                }
            }));
            synced.get(config.patience().toMillis(), TimeUnit.MILLISECONDS);
            return store;
        } catch (final InterruptedException e) {
            store.close();
            Thread.currentThread().interrupt();
            throw new StoreException(Reason.UNAVAILABLE, config.name() + " was interrupted before it had caught up with cluster "
                + config.cluster());
        } catch (final TimeoutException e) {
            store.close();
            throw new StoreException(Reason.UNAVAILABLE, config.name() + " found no majority of cluster " + config.cluster() + " at "
                + config.members() + " within " + config.patience().toSeconds() + " s");
        } catch (final ExecutionException e) {
            store.close();
            throw new StoreException(Reason.UNAVAILABLE, config.name() + ": " + e.getCause().getMessage());
        }
    }

    /** Begins a transaction that sees everything that was committed before, on whichever node. */
    public StoreTransaction begin(final Isolation isolation) {
        if (!member.isSynced()) {
            throw new StoreException(Reason.UNAVAILABLE, config.name() + " is not in the majority, or has not caught up with it");
        }
        final CompletableFuture<Long> answer = new CompletableFuture<>();
        ask(() -> member.syncPoint(answer), answer);
        try {
            if (!applier.await(answer.join())) {
                throw new StoreException(Reason.UNAVAILABLE, config.name() + " ends");
            }
        } catch (final CompletionException e) {
            throw e.getCause() instanceof StoreException refused ? refused : e;
        } catch (final InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new StoreException(Reason.UNAVAILABLE, "interrupted");
        }
        final StoreData.State state = data.new State();
        try {
            return new StoreTransaction(this, state, isolation);
        } catch (final RuntimeException e) {
            state.close();
            throw e;
        }
    }

    /** Tells whether it takes transactions now. */
    public boolean isReady() {
        return member.isSynced();
    }

    /** Number of nodes that work together with this one, itself included; 0 without a majority. */
    public int members() {
        return member.members();
    }

    /** Count of the last transaction of the cluster that this node has. */
    public long position() {
        return applier.position().seqno();
    }

    /** What was read in {@code state} counts only in the history that it is of. */
    void commit(final StoreData.State state, final DirectBuffer writeSet, final int length, final DirectBuffer header, final byte[] changes,
        final CompletableFuture<Void> answer) {
        ask(() -> {
            if (state.isReplaced()) {
                answer.completeExceptionally(state.replaced());
            } else {
                member.commit(writeSet, length, header, changes, answer);
            }
        }, answer);
    }

    /** The engine gives the answer, unless it is gone. */
    private void ask(final Runnable question, final CompletableFuture<?> answer) {
        try {
            execute(question);
        } catch (final RejectedExecutionException e) {
            answer.completeExceptionally(new StoreException(Reason.UNAVAILABLE, config.name() + " is closed"));
        }
    }

    private void progress() {
        execute(member::progress);
    }

    private void execute(final Runnable task) {
        node.execute(task);
    }

    /** From any thread; the engine's may be gone already. */
    private void fail(final String why) {
        LOG.error("Node {} of the store cannot go on: {}", config.name(), why);
        try {
            execute(() -> member.end(why));
        } catch (final RejectedExecutionException e) {
            LOG.debug("it was closed", e);
        }
        // Whoever waits for that may close the node, which waits for the threads that call this.
        Thread.ofPlatform().daemon().name(config.name() + "-ended").start(() -> ended.complete(why));
    }

    /**
     * Completed with the reason when the node cannot go on, for want of disk for example: close it, and open it again. What depends on
     * it may do that itself.
     */
    public CompletableFuture<String> ended() {
        return ended.copy();
    }

    /** Leaves the cluster in order, as far as the others are there; an interrupted caller does not wait for them. */
    @Override
    public void close() {
        if (closed.getAndSet(true)) {
            return;
        }
        leave();
        closeData();
        try {
            node.close();
        } catch (final UncheckedIOException e) {
            if (!ended.isDone()) {
                throw e;
            }
            LOG.debug("{} ended for that", config.name(), e);
        }
    }

    private void leave() {
        final CompletableFuture<Void> left = new CompletableFuture<>();
        node.execute(() -> member.disconnect().thenRun(() -> left.complete(null)));
        try {
            left.get(5, TimeUnit.SECONDS);
        } catch (final TimeoutException | ExecutionException e) {
            LOG.debug("{} leaves without order", config.name(), e);
        } catch (final InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        node.execute(() -> member.end("the node was closed"));
    }

    /** In this order, as the one gives the next one work. */
    private void closeData() {
        applier.close();
        transfer.close();
        data.close();
    }
}
