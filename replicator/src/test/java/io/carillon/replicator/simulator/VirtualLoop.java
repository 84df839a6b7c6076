// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.replicator.simulator;

import io.carillon.group.transport.EngineScheduler;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;

/** The engine's thread of one sidecar in virtual time. Each task is a pass of its own. */
final class VirtualLoop implements EngineScheduler {
    private static final long PASS_NS = 20_000;

    private final VirtualTime time;
    private final List<Runnable> hooks = new ArrayList<>();
    private boolean isDead;

    VirtualLoop(final VirtualTime time) {
        this.time = time;
    }

    /** The process is gone, and with it all that it had still to do. */
    void kill() {
        isDead = true;
    }

    @Override
    public long nowNs() {
        return time.nowNs();
    }

    @Override
    public boolean inLoop() {
        return true;
    }

    @Override
    public void execute(final Runnable task) {
        later(0, task);
    }

    @Override
    public void again() {
        later(0, () -> { });
    }

    void later(final long delayNs, final Runnable task) {
        time.later(Math.max(PASS_NS, delayNs), () -> pass(task));
    }

    @Override
    public Future<?> schedule(final Runnable task, final long delayNs) {
        // A cancelled FutureTask costs no exception. It does not run the task, since it would hide what that throws.
        final Future<?> handle = new FutureTask<>(task, null);
        time.later(Math.max(PASS_NS, delayNs), () -> {
            if (!handle.isCancelled()) {
                pass(task);
            }
        });
        return handle;
    }

    @Override
    public void onPassEnd(final Runnable hook) {
        hooks.add(hook);
    }

    private void pass(final Runnable task) {
        if (!isDead) {
            task.run();
        }
        for (int nth = 0; nth < hooks.size() && !isDead; nth++) {
            hooks.get(nth).run();
        }
    }
}
