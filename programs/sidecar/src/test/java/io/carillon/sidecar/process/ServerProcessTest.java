// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.sidecar.process;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;

final class ServerProcessTest {
    @Test
    void oneThatIsGoneHasEnded() throws Exception {
        final Process cat = new ProcessBuilder("cat").start();
        final ServerProcess seen = ServerProcess.of(cat.pid());
        assertFalse(seen.hasEnded());
        cat.getOutputStream().close();
        cat.waitFor();
        assertTrue(seen.hasEnded());
    }

    /** As in another container: its number says nothing here. */
    @Test
    void ofOneThatWasNeverSeenNothingIsSaid() {
        assertFalse(ServerProcess.of(Long.MAX_VALUE).hasEnded());
    }

    @Test
    void anotherProcessWithItsNumberIsAnother() {
        assertTrue(new ServerProcess(ProcessHandle.current().pid(), "1").hasEnded());
    }
}
