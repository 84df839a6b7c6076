// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.sidecar.store;

import io.carillon.wsrep.Gtid;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.agrona.concurrent.UnsafeBuffer;
import org.rocksdb.RocksDBException;
import org.rocksdb.WriteBatch;

/**
 * Does to the data what the group has decided, in its order: one thread, as a change costs microseconds.
 *
 * <p><b>Threading:</b> {@link #add} and {@link #run} from the engine's thread; {@link #await} from any.
 */
final class Applier implements AutoCloseable {
    /** What waits here at most; more stays in the node's log. */
    private static final long WAITING_BYTES_MAX = 64L << 20;

    /** Either a {@code position}, with {@code changes} or without, and {@code done} if somebody waits for it; or a {@code task}. */
    private record Step(Gtid position, byte[] changes, CompletableFuture<Void> done, Runnable task) {
        void drop() {
            if (done != null) {
                done.completeExceptionally(new StoreException(StoreException.Reason.UNKNOWN,
                    "the node ended before it applied transaction " + position.seqno() + ", which was committed"));
            }
        }
    }

    private final StoreData data;
    private final Runnable progress;
    private final Consumer<Throwable> failed;
    private final BlockingQueue<Step> steps = new LinkedBlockingQueue<>();
    private final AtomicLong waitingBytes = new AtomicLong();
    private final Thread thread;
    private final Object reached = new Object();
    private Gtid position;
    private volatile boolean ended;

    /** {@code progress} is called when the position has moved and nothing more waits, or much was done. */
    Applier(final String name, final StoreData data, final Runnable progress, final Consumer<Throwable> failed) {
        this.data = data;
        this.progress = progress;
        this.failed = failed;
        position = data.position();
        thread = new Thread(this::work, name + "-applier");
        thread.setDaemon(true);
        thread.start();
    }

    /**
     * The next position of the group, with the changes that bring the data there; null: none. {@code done} is completed when the data
     * is there, or with {@link StoreException.Reason#UNKNOWN} when that will not be; null: nobody waits.
     */
    void add(final Gtid next, final byte[] changes, final CompletableFuture<Void> done) {
        waitingBytes.addAndGet(changes == null ? 0 : changes.length);
        add(new Step(next, changes, done, null));
    }

    /** Something to do between two changes; not done any more when the applier has ended. */
    void run(final Runnable task) {
        add(new Step(null, null, null, task));
    }

    private void add(final Step step) {
        steps.add(step);
        if (ended) {
            dropAll(); // its thread may have looked for the last time before this step came
        }
    }

    private void dropAll() {
        for (Step step = steps.poll(); step != null; step = steps.poll()) {
            step.drop();
        }
    }

    /** The data is of no use any more: the next start takes a copy of another node's. Runs {@code done} then. */
    void forget(final Runnable done) {
        run(() -> {
            data.keep(Gtid.UNDEFINED);
            done.run();
        });
    }

    boolean isFull() {
        return waitingBytes.get() > WAITING_BYTES_MAX;
    }

    int waiting() {
        return steps.size();
    }

    /** How far the data is. */
    Gtid position() {
        synchronized (reached) {
            return position;
        }
    }

    /** Waits until everything up to {@code seqno} is there; false if that will not be. */
    boolean await(final long seqno) throws InterruptedException {
        synchronized (reached) {
            while (position.seqno() < seqno && !ended) {
                reached.wait();
            }
            return !ended;
        }
    }

    private void work() {
        try {
            while (true) {
                take(steps.take());
            }
        } catch (final InterruptedException e) {
            Thread.currentThread().interrupt(); // closed
        } catch (final Throwable e) {
            failed.accept(e);
        } finally {
            synchronized (reached) {
                ended = true;
                reached.notifyAll();
            }
            dropAll();
        }
    }

    private void take(final Step step) throws RocksDBException {
        if (step.task != null) {
            step.task.run();
            return;
        }
        try {
            apply(step);
        } catch (final Throwable e) {
            step.drop();
            throw e;
        }
        if (step.done != null) {
            step.done.complete(null);
        }
        if (steps.isEmpty() || step.position.seqno() % 64 == 0) {
            progress.run();
        }
    }

    private void apply(final Step step) throws RocksDBException {
        if (step.changes != null) {
            try (WriteBatch batch = StoreChanges.batch(new UnsafeBuffer(step.changes), step.changes.length)) {
                data.apply(batch, step.position);
            }
            waitingBytes.addAndGet(-step.changes.length);
        } else if (!step.position.uuid().equals(position().uuid())) {
            data.keep(step.position);
        }
        reached(step.position);
    }

    /** The data is as of {@code now}; called by the own thread. */
    void reached(final Gtid now) {
        synchronized (reached) {
            position = now;
            reached.notifyAll();
        }
    }

    /** Returns when nothing is done to the data any more, also to a caller who is interrupted. */
    @Override
    public void close() {
        thread.interrupt();
        boolean interrupted = false;
        while (thread.isAlive()) {
            try {
                thread.join();
            } catch (final InterruptedException e) {
                interrupted = true;
            }
        }
        if (interrupted) {
            Thread.currentThread().interrupt();
        }
    }
}
