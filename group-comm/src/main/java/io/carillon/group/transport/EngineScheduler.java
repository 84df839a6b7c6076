// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.group.transport;

import java.util.concurrent.Future;

/**
 * The clock, tasks and passes of the engine's thread, without its sockets. {@link EngineLoop} explains the methods; a simulator provides
 * them in virtual time.
 */
public interface EngineScheduler {
    long nowNs();

    boolean inLoop();

    void execute(Runnable task);

    void again();

    Future<?> schedule(Runnable task, long delayNs);

    void onPassEnd(Runnable hook);

    /** A timer that costs nothing while its deadline moves away. */
    default LoopTimer timer(final Runnable due) {
        return new LoopTimer(this, due);
    }
}
