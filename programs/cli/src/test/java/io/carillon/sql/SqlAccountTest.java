// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.sql;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.io.IOException;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.ServerSocketChannel;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(60)
class SqlAccountTest {
    private static String failureAt(final Path socket) {
        final SqlAccount account = new SqlAccount("root", "", ClientTls.of(Map.of()), Duration.ofMillis(200));
        return assertThrows(SQLException.class, () -> account.connect(ServerAddress.ofSocket(socket))).getMessage();
    }

    @Test
    void loginAtTheSocketOfAServerThatHangsTimesOut(@TempDir final Path directory) throws IOException {
        final Path socket = directory.resolve("s.sock");
        try (ServerSocketChannel server = ServerSocketChannel.open(StandardProtocolFamily.UNIX)) {
            server.bind(UnixDomainSocketAddress.of(socket));
            assertEquals("Socket fail to connect to " + socket + ": the server did not answer for 200 ms", failureAt(socket));
        }
    }

    @Test
    void missingSocketIsNamed(@TempDir final Path directory) {
        final Path socket = directory.resolve("s.sock");
        assertEquals("Socket fail to connect to " + socket, failureAt(socket).split(": ", 2)[0]);
    }
}
