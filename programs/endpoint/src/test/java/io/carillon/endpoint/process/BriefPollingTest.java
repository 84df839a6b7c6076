// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.endpoint.process;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.netty.channel.SelectStrategy;
import org.junit.jupiter.api.Test;

/** With a clock that moves only by polls. */
final class BriefPollingTest {
    private static final int POLLS_MAX = 10;
    private static final int NEVER = Integer.MAX_VALUE;

    private boolean isWanted = true;
    private long nowNs;
    private int polls;
    private final BriefPolling polling = new BriefPolling(() -> isWanted, () -> nowNs);

    /** One wait of the loop, in which the poll number {@code readyAt} finds an event. */
    private int await(final int readyAt, final boolean hasTasks) throws Exception {
        polls = 0;
        return polling.calculateStrategy(() -> {
            nowNs += BriefPolling.POLL_NS / POLLS_MAX;
            return ++polls >= readyAt ? 1 : 0;
        }, hasTasks);
    }

    @Test
    void anEventThatComesSoonIsTakenWithoutSleep() throws Exception {
        assertEquals(1, await(3, false));
        assertEquals(3, polls);
    }

    @Test
    void theLoopSleepsWhenNothingComes() throws Exception {
        assertEquals(SelectStrategy.SELECT, await(NEVER, false));
        assertEquals(POLLS_MAX, polls);
    }

    @Test
    void tasksDoNotWait() throws Exception {
        assertEquals(0, await(NEVER, true));
        assertEquals(1, polls);
    }

    @Test
    void theLoopSleepsAtOnceWithoutALoneClient() throws Exception {
        isWanted = false;
        assertEquals(SelectStrategy.SELECT, await(1, false));
        assertEquals(0, polls);
    }

    @Test
    void pollingPausesWhereItFindsNothingAndThenBeginsAgain() throws Exception {
        for (int miss = 0; miss < BriefPolling.CREDIT_MAX / BriefPolling.MISS; miss++) {
            await(NEVER, false);
            assertEquals(POLLS_MAX, polls);
        }
        for (int wait = 0; wait < BriefPolling.PAUSE; wait++) {
            await(1, false);
            assertEquals(0, polls);
        }
        assertEquals(1, await(1, false));
    }
}
