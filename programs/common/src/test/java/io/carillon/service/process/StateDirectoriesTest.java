// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.service.process;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.ServerSocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Which node a command finds by itself. */
final class StateDirectoriesTest {
    @TempDir
    private Path directory;

    private StateDirectories places() {
        return new StateDirectories(List.of(directory.resolve("beside")), directory.resolve("shared"),
            new Quickstart(List.of(directory.resolve("quickstart"))));
    }

    private Path only() throws IOException {
        return places().only("--dir", Path::toString, "socket", "state");
    }

    @Test
    void theOnlyNodeIsFoundAlsoBeforeItsSidecarRuns() throws IOException {
        final Path one = Files.createDirectories(directory.resolve("shared/one"));
        assertTrue(assertThrows(IOException.class, this::only).getMessage().contains("no node found"));
        Files.createFile(one.resolve("state"));
        assertEquals(one, only());
        final Path two = Files.createDirectory(directory.resolve("beside"));
        Files.createFile(two.resolve("state"));
        final String message = assertThrows(IOException.class, this::only).getMessage();
        assertTrue(message.contains(one.toString()) && message.contains(two.toString()), message);
        Files.createFile(two.resolve("socket"));
        assertEquals(two, only());
    }

    @Test
    void aRunningNodeOfQuickstartCountsOnlyIfTheMachineHasNoOther() throws IOException {
        final Path killed = Files.createDirectories(directory.resolve("quickstart/n1").resolve(Quickstart.STATE));
        final Path running = Files.createDirectories(directory.resolve("quickstart/n2").resolve(Quickstart.STATE));
        Files.createFile(directory.resolve("quickstart/.carillon-quickstart"));
        Files.createFile(killed.resolve("socket"));
        try (ServerSocketChannel sidecar = ServerSocketChannel.open(StandardProtocolFamily.UNIX)) {
            sidecar.bind(UnixDomainSocketAddress.of(running.resolve("socket")));
            assertEquals(Optional.of(running), places().ofQuickstart("socket"));
            assertTrue(Quickstart.runs(running));
            Files.createFile(Files.createDirectory(directory.resolve("beside")).resolve("socket"));
            assertEquals(Optional.empty(), places().ofQuickstart("socket"));
        }
    }
}
