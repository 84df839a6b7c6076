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
        assertFalse(lone.isHere());
        sends(1, 2);
        assertTrue(lone.isHere());
        sends(2, 1);
        sends(1, 1);
        assertFalse(lone.isHere());
    }

    @Test
    void otherThreadsDoNotServeIt() {
        sends(1, LoneClient.STATEMENTS);
        assertFalse(CompletableFuture.supplyAsync(lone::isHere, task -> Thread.ofPlatform().start(task)).join());
    }
}
