// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.service.process;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.carillon.wsrep.text.Platform;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;

final class ServerCommandLineTest {
    private static String socket(final String arguments) throws IOException {
        return new ServerCommandLine(List.of(arguments.split(" "))).socket().toString();
    }

    @Test
    void theSocketIsFoundAsTheServerFindsIt() throws IOException {
        assertEquals("/last.sock", socket("--defaults-file=/missing.cnf --socket=/first.sock --socket /last.sock --port=1"));
        assertEquals("/data/relative.sock", socket("--no-defaults --datadir=/data --socket=relative.sock"));
        assertEquals(Platform.OF_MACHINE.socket(), socket("--no-defaults --mysqlx-socket=/x.sock"));
    }
}
