// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.sidecar.process;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** With shell scripts in the place of the new process; {@code test_upgrade.py} and {@code test_restart.py} have real ones. */
@Timeout(120)
final class SuccessorTest {
    @TempDir
    Path directory;

    /** {@code script} has the option's name in $0 and the file in $1. */
    private Successor running(final String script) {
        return new Successor(List.of("/bin/sh", "-c", script), directory);
    }

    @Test
    void isReadyWhenItSaysSoAndWaitsForThisProcess() throws Exception {
        final Successor successor = running("test $0 = --relieves && : > $1 && cat > /dev/null");
        assertFalse(successor.isReady());
        successor.start();
        assertTrue(successor.isReady());
        final ProcessHandle process = ProcessHandle.of(successor.pid()).orElseThrow();
        assertThrows(IOException.class, successor::start, "there is one already");
        successor.abandon();
        assertTrue(process.isAlive(), "it takes the place of this one, and is not ended with it");
        assertFalse(Files.exists(directory.resolve("successor")));
        successor.begin();
        process.onExit().join();
    }

    @Test
    void whyThereIsNoneIsSaid() {
        final Successor successor = running("exit 3");
        final IOException none = assertThrows(IOException.class, successor::start);
        assertTrue(none.getMessage().contains("ended with status 3"), none.getMessage());
        assertFalse(successor.isReady());
        assertThrows(IOException.class, new Successor(List.of("/nonexistent"), directory)::start);
    }

    @Test
    void onlyOneIsStartedAtATime() throws Exception {
        final Path begun = directory.resolve("begun");
        final Successor successor = running(": > " + begun + " && until test -e " + directory.resolve("go")
            + "; do sleep 0.01; done; : > $1 && cat > /dev/null");
        final FutureTask<Void> first = new FutureTask<>(() -> {
            successor.start();
            return null;
        });
        Thread.ofPlatform().daemon().start(first);
        while (!Files.exists(begun)) {
            assertFalse(Thread.interrupted(), "the test has timed out");
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(1));
        }
        final IOException second = assertThrows(IOException.class, successor::start);
        assertTrue(second.getMessage().contains("is being started already"), second.getMessage());
        Files.createFile(directory.resolve("go"));
        first.get();
        assertTrue(successor.isReady());
        successor.begin();
    }

    @Test
    void theNewOneBeginsWhenTheOldOneLetsGo() throws Exception {
        final Path sign = directory.resolve("sign");
        final ByteArrayInputStream old = new ByteArrayInputStream(new byte[0]);
        Successor.takePlace(sign, old);
        assertTrue(Files.exists(sign));
        assertEquals(-1, old.read());
    }
}
