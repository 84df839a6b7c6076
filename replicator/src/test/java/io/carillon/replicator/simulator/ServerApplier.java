// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.replicator.simulator;

import io.carillon.group.simulator.Xoshiro256;
import java.util.ArrayDeque;
import java.util.function.BooleanSupplier;

/** The applier of a server: takes one after the other what the server was given, in its time. */
final class ServerApplier {
    /** Something that has its turn once everything before it is committed. */
    interface Item {
        void apply();

        /** Tells whether it can be applied now. If not, all after it waits until {@link ServerApplier#resume}. */
        default boolean isReady() {
            return true;
        }

        /** Its turn will not come: the server's data is replaced. */
        default void drop() {
        }
    }

    private final ServerTasks tasks;
    private final long applyMean;
    private final Xoshiro256 random;
    private final Runnable progress;
    private final ArrayDeque<Item> queue = new ArrayDeque<>();
    private boolean applying;
    private boolean hasStopped;

    /** {@code progress} runs after each item. */
    ServerApplier(final ServerTasks tasks, final long applyMean, final Xoshiro256 random, final Runnable progress) {
        this.tasks = tasks;
        this.applyMean = applyMean;
        this.random = random;
        this.progress = progress;
    }

    int queued() {
        return queue.size();
    }

    void add(final Item item) {
        queue.add(item);
        resume();
    }

    /** {@code item} also waits until {@code condition} holds. */
    void add(final BooleanSupplier condition, final Item item) {
        add(new Item() {
            @Override
            public boolean isReady() {
                return condition.getAsBoolean();
            }

            @Override
            public void apply() {
                item.apply();
            }

            @Override
            public void drop() {
                item.drop();
            }
        });
    }

    /** The first item may be ready now. */
    void resume() {
        if (applyMean == 0) {
            applyAll();
        } else {
            applyLater();
        }
    }

    private void applyLater() {
        if (!queue.isEmpty() && !applying) {
            applying = true;
            tasks.later(random.exponential(applyMean), this::applyOne);
        }
    }

    private void applyOne() {
        applying = false;
        if (isReady()) {
            queue.poll().apply();
            progress.run();
            applyLater();
        }
    }

    private void applyAll() {
        if (!applying) {
            applying = true;
            while (isReady()) {
                queue.poll().apply();
                progress.run();
            }
            applying = false;
        }
    }

    /** The server ends in order: it commits what it was given. */
    void drain() {
        applying = true;
        while (isReady()) {
            queue.poll().apply();
        }
    }

    private boolean isReady() {
        return !hasStopped && !queue.isEmpty() && queue.peek().isReady();
    }

    /** The server has failed, and applies nothing more. */
    void stop() {
        hasStopped = true;
    }

    /** What was given is of no use any more. */
    void drop() {
        queue.forEach(Item::drop);
        queue.clear();
    }
}
