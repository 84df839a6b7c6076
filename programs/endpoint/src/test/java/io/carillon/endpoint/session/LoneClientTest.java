// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.endpoint.session;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

final class LoneClientTest {
    private final LoneClient lone = new LoneClient();

    private void sends(final int session, final int statements) {
        for (int nth = 0; nth < statements; nth++) {
            lone.statement(session);
        }
    }

    @Test
    void aSessionIsAloneUntilAnotherOneSendsAStatement() {
        sends(1, LoneClient.STATEMENTS - 1);
        assertFalse(lone.isAwaited());
        sends(1, 2);
        assertTrue(lone.isAwaited());
        sends(2, 1);
        sends(1, 1);
        assertFalse(lone.isAwaited());
    }

    @Test
    void aSessionThatRestsIsNotAwaited() {
        sends(1, LoneClient.STATEMENTS + 1);
        for (int wait = 0; wait < LoneClient.WAITS; wait++) {
            assertTrue(lone.isAwaited());
        }
        assertFalse(lone.isAwaited());
    }

    @Test
    void otherThreadsDoNotServeIt() {
        sends(1, LoneClient.STATEMENTS + 1);
        assertFalse(CompletableFuture.supplyAsync(lone::isAwaited, task -> Thread.ofPlatform().start(task)).join());
    }
}
