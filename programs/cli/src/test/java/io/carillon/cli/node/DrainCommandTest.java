// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.cli.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.carillon.sidecar.admin.AdminServer;
import io.carillon.sidecar.admin.AdminSocket;
import io.carillon.sidecar.monitor.Monitor;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

/** {@code carillon drain}: how long it waits, and what it says. The time limit only turns a hang into a failure. */
@Timeout(60)
final class DrainCommandTest {
    private static final String TWO_VOTERS = """
        {"primary": true, "overview": {"members": [{"id": "7", "weight": 1, "draining": true, "settings": {"carillon.min_voters": "2"}}, \
        {"id": "8", "weight": 1}]}}""";

    @TempDir
    Path directory;
    private final ByteArrayOutputStream out = new ByteArrayOutputStream();
    private final List<String> requests = new CopyOnWriteArrayList<>();
    private final AtomicInteger clients = new AtomicInteger(-1);
    private AdminServer server;

    @BeforeEach
    void start() throws IOException {
        server = AdminServer.start(AdminSocket.of(directory), request -> {
            requests.add(request);
            return request.equals("status") ? "{\"members\":[{\"id\":\"7\",\"clients\":" + clients.get() + "}]}"
                : request.equals(Monitor.REQUEST) ? TWO_VOTERS : "{\"id\":\"7\",\"said\":\"done\"}";
        });
    }

    @AfterEach
    void stop() {
        server.close();
    }

    private int run(final int fewerWithEachLook, final String... arguments) {
        final DrainCommand command = new DrainCommand(new PrintStream(out, true, StandardCharsets.UTF_8),
            ns -> clients.updateAndGet(now -> now < 0 ? now : Math.max(0, now - fewerWithEachLook)));
        return new CommandLine(command).execute(Stream.concat(Stream.of("--dir", directory.toString()),
            Stream.of(arguments)).toArray(String[]::new));
    }

    @Test
    void itWaitsUntilNobodyIsLeft() {
        clients.set(3);
        assertEquals(0, run(1, "n 2"));
        assertEquals(List.of("drain on n 2", "status", "status", "status", "status"), requests);
        assertTrue(out.toString(StandardCharsets.UTF_8).contains("No client"));
    }

    @Test
    void afterTheTimeItSaysHowManyAreLeft() {
        clients.set(3);
        assertEquals(1, run(0, "n2", "--timeout=1"));
        assertTrue(out.toString(StandardCharsets.UTF_8).startsWith("3 clients of endpoints are still connected to n2"));
    }

    @Test
    void aServerThatSaysNothingIsNotTakenForDrained() {
        assertEquals(1, run(0, "n2", "--timeout=0"));
        assertTrue(out.toString(StandardCharsets.UTF_8).contains("has not said"));
    }

    @Test
    void theWaitOfANodeThatIsNeededEndsWithTheReason() {
        clients.set(0);
        assertEquals(1, run(0, "n2", "--wait-until-spare=2"));
        assertEquals(List.of("drain on n2", "status", Monitor.REQUEST, Monitor.REQUEST, Monitor.REQUEST), requests);
        assertTrue(out.toString(StandardCharsets.UTF_8).contains("still cannot spare n2: the number of voting members would be 1"));
    }

    @Test
    void offWaitsForNothing() {
        assertEquals(0, run(0, "n2", "--off"));
        assertEquals(List.of("drain off n2"), requests);
        assertEquals("done" + System.lineSeparator(), out.toString(StandardCharsets.UTF_8));
    }
}
