// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.sidecar.process;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.agrona.IoUtil;

/**
 * A start that nobody waits for: a sidecar in a temporary directory greets a server without data, and ends. Code that runs for the first
 * time is slow, so a {@link Successor} does this while the old process still serves. It opens no port and logs nothing.
 */
final class StartRehearsal {
    private static final long LIMIT_S = 20;

    private StartRehearsal() {
    }

    /** Leaves nothing in {@code parent}. Throws {@link IOException} saying why it could not take place. */
    static void hold(final Path parent) throws IOException {
        final Path directory = Files.createTempDirectory(parent, "carillon-rehearsal");
        ServerLogAppender.sink((level, text) -> true);
        try {
            greet(directory);
        } finally {
            ServerLogAppender.sink(null);
            IoUtil.delete(directory.toFile(), false);
        }
    }

    private static void greet(final Path directory) throws IOException {
        final SidecarConfig config = new SidecarConfig(directory.resolve("s"), directory.resolve("state"), "carillon.http=none");
        final Sidecar sidecar = new Sidecar(config, SidecarArguments.endingWith(ProcessHandle.current().pid()));
        try {
            sidecar.listen();
            try (SelfTestServer server = new SelfTestServer(config.socket(), line -> { })) {
                server.endAfter(LIMIT_S);
                server.hello("127.0.0.1", "", Files.createDirectory(directory.resolve("data")).toString());
            }
        } finally {
            sidecar.quit();
        }
    }
}
