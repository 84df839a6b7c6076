// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.cli.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.carillon.sidecar.admin.AdminServer;
import io.carillon.sidecar.admin.AdminSocket;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

/** {@code carillon set}: what it sends, and what it says. The time limit only turns a hang into a failure. */
@Timeout(60)
final class SetCommandTest {
    @TempDir
    Path directory;
    private final StringWriter errors = new StringWriter();
    private final List<String> requests = new CopyOnWriteArrayList<>();

    private int run(final String answer, final String... arguments) throws IOException {
        try (AdminServer _ = AdminServer.start(AdminSocket.of(directory), request -> {
            requests.add(request);
            return answer;
        })) {
            return new CommandLine(new SetCommand()).setErr(new PrintWriter(errors, true))
                .execute(Stream.concat(Stream.of("--dir", directory.toString()), Stream.of(arguments)).toArray(String[]::new));
        }
    }

    @Test
    void optionsGoInOneRequest() throws IOException {
        assertEquals(0, run("{\"warnings\":[]}", "gcs.fc_limit=64;\npc.weight=2", "dbug=a\\", "debug=yes"));
        assertEquals(List.of("set gcs.fc_limit=64; pc.weight=2 ; dbug=a\\ ; debug=yes"), requests);
        assertEquals("", errors.toString());
    }

    @Test
    void warningsArePrinted() throws IOException {
        assertEquals(0, run("{\"warnings\":[\"it has no effect\"]}", "pc.npvo=yes"));
        assertEquals("carillon: it has no effect", errors.toString().strip());
    }

    @Test
    void badArgumentsReachNoSidecar() throws IOException {
        assertEquals(2, run("{}", "gcs.fc_limit", "=", "64"));
        assertTrue(errors.toString().contains("'gcs.fc_limit' is no NAME=VALUE"), errors.toString());
        assertEquals(2, run("{}", "dbug=" + "x".repeat(AdminServer.REQUEST_LENGTH_MAX)));
        assertEquals(List.of(), requests);
    }
}
