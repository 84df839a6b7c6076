// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.mysql.provider;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.carillon.certification.conflict.ConflictJournal;
import io.carillon.group.transport.FreePorts;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;

/** Servers on the engine itself: ring, log, certification. */
abstract class RealEngineFixture extends ServerFixture {
    private static final int NODES = 3;

    private final List<EngineNode> nodes = new ArrayList<>();
    /** Of the servers that are made from now on. */
    String sidecarGrace = "PT20S";

    @BeforeEach
    final void start() throws Exception {
        for (int i = 0; i < NODES; i++) {
            nodes.add(new EngineNode("n" + i, directory.resolve("state" + i), FreePorts.next()).start());
        }
    }

    @AfterEach
    final void stop() throws Exception {
        closeServers();
        for (final EngineNode node : nodes) {
            node.kill();
            assertTrue(node.failures.isEmpty(), node.failures.toString());
        }
    }

    @Override
    final FakeServer newServer(final int node) throws Exception {
        final Path data = Files.createDirectories(directory.resolve("data" + node));
        return new FakeServer("n" + node, "carillon.sidecar_grace=" + sidecarGrace + ";carillon.sidecar=unix:" + nodes.get(node).socket,
            data.toString());
    }

    @Override
    final String address() {
        return nodes.get(0).address();
    }

    final void replaceEngine(final int node) throws Exception {
        killEngine(node);
        startEngine(node);
    }

    final void killEngine(final int node) throws Exception {
        nodes.get(node).kill();
    }

    final void startEngine(final int node) throws Exception {
        nodes.get(node).start();
    }

    final void breakConnection(final int node) throws Exception {
        nodes.get(node).breakConnection();
    }

    /** The latest conflict that {@code node} has recorded, once {@code count} of its server's transactions gave way. */
    final ConflictJournal.Conflict awaitForced(final int node, final long count) throws Exception {
        final ConflictJournal journal = nodes.get(node).conflicts();
        final AtomicReference<ConflictJournal.Conflict> latest = new AtomicReference<>();
        while (latest.get() == null) {
            nodes.get(node).onLoop(() -> latest.set(journal.forced() < count ? null : journal.latest().getLast()));
        }
        return latest.get();
    }

    static void agree(final FakeServer... servers) {
        for (final FakeServer server : servers) {
            assertEquals(OK, server.syncWait());
        }
        for (final FakeServer server : servers) {
            assertEquals(servers[0].lastCommitted(), server.lastCommitted(), server.name);
        }
    }
}
