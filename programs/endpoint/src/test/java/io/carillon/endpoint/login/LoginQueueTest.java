// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.endpoint.login;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.netty.channel.embedded.EmbeddedChannel;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

final class LoginQueueTest {
    @Test
    void theFirstLoginBeginsAtOnceAndTheNextAfterAPause() {
        final EmbeddedChannel clock = new EmbeddedChannel();
        clock.freezeTime();
        final LoginQueue queue = new LoginQueue();
        final List<String> begun = new ArrayList<>();
        queue.add(clock.eventLoop(), () -> begun.add("first"));
        queue.add(clock.eventLoop(), () -> begun.add("second"));
        clock.runPendingTasks();
        queue.next();
        clock.runPendingTasks();
        assertEquals(List.of("first"), begun);
        clock.advanceTimeBy(LoginQueue.pauseMs(1), TimeUnit.MILLISECONDS);
        clock.runPendingTasks();
        assertEquals(List.of("first", "second"), begun);
    }

    @Test
    void thePausesOfManySessionsLeaveADrainItsTime() {
        assertTrue(IntStream.rangeClosed(1, 100_000).mapToLong(LoginQueue::pauseMs).sum() < 6000);
    }
}
