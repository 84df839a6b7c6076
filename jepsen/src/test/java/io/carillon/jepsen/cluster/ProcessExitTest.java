// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.jepsen.cluster;

import static org.junit.jupiter.api.Assertions.assertTimeoutPreemptively;

import java.io.IOException;
import java.time.Duration;
import org.junit.jupiter.api.Test;

final class ProcessExitTest {
    @Test
    void childOfAPausedParentCountsAsExited() throws IOException {
        final Process parent = new ProcessBuilder("sh", "-c", "sleep 600 & (kill -STOP $$; echo $!); wait").start();
        try {
            final ProcessHandle child = ProcessHandle.of(Long.parseLong(parent.inputReader().readLine())).orElseThrow();
            child.destroyForcibly();
            assertTimeoutPreemptively(Duration.ofMinutes(1), () -> ProcessExit.await(child));
        } finally {
            parent.destroyForcibly();
        }
    }
}
