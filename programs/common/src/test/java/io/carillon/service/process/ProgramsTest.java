// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.service.process;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class ProgramsTest {
    @Test
    void bothOutputsMayBeLargerThanAPipe() throws IOException {
        final ProcessBuilder program = new ProcessBuilder("sh", "-c", "cat; yes e | head -n 99999 >&2; yes o | head -n 99999; exit 3");
        assertEquals(new Programs.Result(3, "o\n".repeat(99_999), "e\n".repeat(99_999)), Programs.run(program, Programs.NO_DEADLINE));
    }

    @Test
    void aProgramThatMissesItsDeadlineIsKilled() {
        assertEquals("sleep has not exited within 1 seconds",
            assertThrows(IOException.class, () -> Programs.run(new ProcessBuilder("sleep", "600"), Duration.ofSeconds(1))).getMessage());
        ProcessHandle.current().children().filter(child -> child.info().commandLine().orElse("").endsWith("sleep 600"))
            .forEach(child -> child.onExit().join());
    }

    @Test
    void aProgramThatIsMissingOrFailsHasNoOutput() throws IOException {
        assertEquals(Optional.of("a"), Programs.output("echo", "a"));
        assertEquals(Optional.empty(), Programs.output("sh", "-c", "echo a; false"));
        assertEquals(Optional.empty(), Programs.output("carillon-no-such-program"));
    }
}
