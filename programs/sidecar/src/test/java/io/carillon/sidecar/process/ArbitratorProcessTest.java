// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.sidecar.process;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.carillon.service.cli.Terminal;
import io.carillon.sidecar.admin.AdminClient;
import io.carillon.sidecar.admin.AdminSocket;
import io.carillon.sidecar.monitor.Monitor;
import io.carillon.sidecar.text.StatusText;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** An arbitrator beside one node, as processes but for the JVM around them. The time limit only turns a hang into a failure. */
@Timeout(120)
final class ArbitratorProcessTest {
    @TempDir
    Path directory;

    private static <T> FutureTask<T> background(final FutureTask<T> task) {
        final Thread thread = new Thread(task, "process");
        thread.setDaemon(true);
        thread.start();
        return task;
    }

    private ArbitratorConfig config(final String address) throws IOException {
        return ArbitratorConfig.of(null, Map.of("address", "gcomm://" + address, "group", "self-test", "log",
            directory.resolve("arbitrator").toString(), "options", "gmcast.listen_addr=tcp://" + SidecarTest.address()));
    }

    /** Of an answer. */
    @FunctionalInterface
    private interface Condition {
        boolean test(JsonNode answer) throws IOException;
    }

    /** Asks until the answer is as wanted. */
    private JsonNode until(final String member, final String request, final Condition wanted) throws IOException {
        final Path admin = AdminSocket.of(directory.resolve(member));
        while (true) {
            if (Files.exists(admin)) {
                final JsonNode answer = new ObjectMapper().readTree(AdminClient.ask(admin, request));
                if (wanted.test(answer)) {
                    return answer;
                }
            }
            assertFalse(Thread.interrupted(), "the test has timed out");
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(1));
        }
    }

    private static JsonNode member(final JsonNode status, final String name) {
        for (final JsonNode member : status.path("members")) {
            if (member.path("name").asText().equals(name)) {
                return member;
            }
        }
        return new ObjectMapper().createObjectNode();
    }

    @Test
    void itVotesSaysForWhomItWaitsAndLeaves() throws Exception {
        final Path socket = directory.resolve("s");
        final Sidecar sidecar = new Sidecar(new SidecarConfig(socket, directory.resolve("node"), ""),
            SidecarArguments.endingWith(ProcessHandle.current().parent().orElseThrow().pid()));
        sidecar.open();
        final FutureTask<Integer> node = background(new FutureTask<>(sidecar::await));
        final String address = SidecarTest.address();
        final ArbitratorProcess arbitrator = new ArbitratorProcess(config(address));
        final FutureTask<Integer> status;
        try (SelfTestServer server = new SelfTestServer(socket, line -> { })) {
            server.hello(address, "gmcast.listen_addr=tcp://" + address);
            server.found();
            status = background(new FutureTask<>(arbitrator::run));
            final JsonNode seen = until("node", "status", answer -> {
                server.status(); // it also admits whoever connects
                return member(answer, "garb").path("weight").asInt() == 1;
            });
            assertEquals("Arbitrator", member(seen, "garb").path("state").asText());
            final JsonNode own = until("arbitrator", "status", answer -> answer.path("primary").asBoolean());
            assertEquals("Arbitrator", own.path("state").asText());
            assertTrue(until("arbitrator", "bootstrap force", answer -> true).path("error").asText().contains("nothing to bootstrap"));
        }
        assertEquals(0, node.get());
        final JsonNode alone = until("arbitrator", "status", answer -> !answer.path("missing").isEmpty());
        assertEquals("self-test", alone.path("missing").get(0).asText());
        final String text = StatusText.of(until("arbitrator", Monitor.REQUEST, answer -> true), new Terminal(false));
        assertTrue(text.contains("waits for voting members that are not connected: self-test"), text);
        assertTrue(until("arbitrator", "bootstrap", answer -> true).path("error").asText()
            .contains("voting members self-test are not connected"));
        assertTrue(until("arbitrator", "bootstrap force", answer -> true).path("said").asText().contains("without self-test"));
        until("arbitrator", "status", answer -> answer.path("primary").asBoolean());
        arbitrator.leave();
        assertEquals(0, status.get());
    }

    @Test
    void whatGarbdsFileSaysIsTakenAndTheCommandLineOverIt() throws Exception {
        final Path file = Files.writeString(directory.resolve("garb.cnf"), """
            # garbd's form
            daemon = 1
            address="gcomm://10.0.0.1:4567,10.0.0.2"
            group = "shop"
            options=gmcast.segment=2;
            """);
        final ArbitratorConfig config = ArbitratorConfig.of(file, Map.of("name", "third"));
        assertEquals("third gcomm://10.0.0.1:4567,10.0.0.2 shop gmcast.segment=2;",
            config.name() + " " + config.address() + " " + config.group() + " " + config.options());
        Files.writeString(file, "adress = gcomm://10.0.0.1\n");
        final String unknown = assertThrows(IllegalArgumentException.class, () -> ArbitratorConfig.of(file, Map.of())).getMessage();
        assertTrue(unknown.contains("'adress'") && unknown.contains("address"), unknown);
        final String missing = assertThrows(IllegalArgumentException.class, () -> ArbitratorConfig.of(null, Map.of())).getMessage();
        assertTrue(missing.contains("--address") && missing.contains("--group"), missing);
    }

    @Test
    void whoNamesNobodyIsToldSo() throws Exception {
        final ArbitratorConfig config = ArbitratorConfig.of(null, Map.of("address", "gcomm://", "group", "self-test", "workdir",
            directory.toString()));
        assertEquals(1, new ArbitratorProcess(config).run());
        try (var left = Files.list(directory)) {
            assertEquals(0, left.count(), "what it held went with it");
        }
    }
}
