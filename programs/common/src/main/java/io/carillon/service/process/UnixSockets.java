// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.service.process;

import java.io.IOException;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.SocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;

/** Tells the socket of a running process from one that a killed process has left. */
public final class UnixSockets {
    private UnixSockets() {
    }

    public static boolean isListening(final Path path) {
        if (!Files.exists(path)) {
            return false;
        }
        try (SocketChannel probe = SocketChannel.open(StandardProtocolFamily.UNIX)) {
            probe.configureBlocking(false); // a process that hangs may have a full backlog
            probe.connect(UnixDomainSocketAddress.of(path));
            return true;
        } catch (final IOException refused) {
            return false;
        }
    }
}
