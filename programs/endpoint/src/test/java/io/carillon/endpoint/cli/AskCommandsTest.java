// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.endpoint.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.carillon.endpoint.admin.ControlClient;
import io.carillon.endpoint.admin.ControlListener;
import io.carillon.endpoint.admin.FakeEndpoint;
import io.carillon.endpoint.session.SessionStatus;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.epoll.EpollIoHandler;
import io.netty.channel.epoll.EpollServerDomainSocketChannel;
import io.netty.channel.unix.DomainSocketAddress;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

/** The command line against an endpoint in this process. */
@Timeout(60)
final class AskCommandsTest {
    private static final int USAGE = 2;

    private final FakeEndpoint endpoint = new FakeEndpoint();
    private final EventLoopGroup loops = new MultiThreadIoEventLoopGroup(1, EpollIoHandler.newFactory());
    private final StringWriter out = new StringWriter();
    private final StringWriter err = new StringWriter();

    @TempDir
    private Path state;

    @BeforeEach
    void listen() {
        new ServerBootstrap().group(loops).channel(EpollServerDomainSocketChannel.class).childHandler(new ControlListener(endpoint))
            .bind(new DomainSocketAddress(state.resolve(ControlClient.SOCKET).toString())).syncUninterruptibly();
        endpoint.sessions = List.of(session(7, ""), session(8, "temporary table"));
    }

    @AfterEach
    void end() {
        loops.shutdownGracefully(0, 1, TimeUnit.SECONDS).syncUninterruptibly();
    }

    private static SessionStatus session(final long id, final String pinnedBy) {
        return new SessionStatus(id, "app", "10.0.0.9:5000", "n1", "idle", pinnedBy, 2000, 12, 1, 0);
    }

    private int run(final String command, final String... more) {
        out.getBuffer().setLength(0);
        err.getBuffer().setLength(0);
        final CommandLine line = EndpointCommand.belowRoot().setOut(new PrintWriter(out)).setErr(new PrintWriter(err, true));
        return line.execute(Stream.concat(Stream.of("endpoint", command, "--state", state.toString()), Stream.of(more))
            .toArray(String[]::new));
    }

    @Test
    void theNodeIsNamedAsForOtherCommandsAlsoBeforeTheSubcommand() {
        for (final String words : List.of("status --dir=" + state, "status --socket=" + state + "/admin.sock", "--dir=" + state + " status",
            "--state=" + state + " status")) {
            assertEquals(0, EndpointCommand.belowRoot().setOut(new PrintWriter(out)).execute(("endpoint " + words).split(" ")), words);
        }
    }

    @Test
    void statusIsForPeopleAndForPrograms() throws IOException {
        assertEquals(0, run("status"), err.toString());
        assertTrue(out.toString().contains("node      n1  Synced  primary\nwriter    n2\n"), out.toString());
        assertTrue(out.toString().contains("listens at :3307, :3308 (reads)"), out.toString());
        assertEquals(0, run("status", "--json"));
        final JsonNode status = new ObjectMapper().readTree(out.toString());
        assertEquals("10.0.0.1:4569", status.path("members").path(0).path("endpoint").asText());
        endpoint.isPrimary = false;
        assertEquals(1, run("status"));
        assertTrue(out.toString().contains("NOT PRIMARY"), out.toString());
    }

    @Test
    void sessionsAreListedHoweverMany() throws IOException {
        assertEquals(0, run("sessions"));
        final List<String> lines = out.toString().lines().toList();
        assertEquals(3, lines.size());
        assertTrue(lines.getLast().matches(" +8 +app +10.0.0.9:5000 +n1 +idle +2 +12 +1 +0 +temporary table"), lines.getLast());
        endpoint.sessions = LongStream.range(0, 5000).mapToObj(id -> session(id, "")).toList();
        assertEquals(0, run("sessions", "--json"));
        assertEquals(5000, new ObjectMapper().readTree(out.toString()).size());
    }

    @Test
    void aDrainSaysWhoIsLeft() {
        assertEquals(1, run("drain", "--timeout", "10ms"));
        assertTrue(endpoint.isDraining);
        assertTrue(out.toString().startsWith("Still connected: 1\n") && out.toString().contains("temporary table"), out.toString());
        endpoint.sessions = List.of();
        assertEquals(0, run("drain"));
        assertEquals("No client is left\n", out.toString());
        assertEquals(USAGE, run("drain", "--timeout", "soon"));
        assertTrue(err.toString().contains("--timeout soon: expected a duration"), err.toString());
    }

    @Test
    void aSessionIsKilledByItsId() {
        assertEquals(0, run("kill", "7"));
        assertEquals("Session 7 ends\n", out.toString());
        assertEquals(1, run("kill", "7"));
        assertEquals("carillon: there is no session 7; 'carillon endpoint sessions' shows all\n", err.toString());
        assertEquals(1, run("kill", "root"));
        assertTrue(err.toString().contains("'root' is no session"), err.toString());
    }

    @Test
    @Tag("full")
    void whereNobodyAnswersItSaysSo() {
        loops.shutdownGracefully(0, 1, TimeUnit.SECONDS).syncUninterruptibly();
        assertEquals(1, run("status"));
        assertTrue(err.toString().startsWith("carillon: no endpoint answers at " + state), err.toString());
    }
}
