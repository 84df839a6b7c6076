// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.replicator;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.carillon.wsrep.NodeState;
import io.carillon.wsrep.View;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A node that {@code pc.ignore_quorum} let go on alone, and the majority that went on without it. The time limit only ends a hang. */
@Timeout(120)
class WentOnAloneTest {
    @TempDir
    private Path directory;
    private final ServerNames names = new ServerNames();
    private final List<RealNode> running = new ArrayList<>();

    @AfterEach
    void stop() throws Exception {
        for (final RealNode node : running) {
            node.kill();
        }
    }

    private RealNode start(final String name, final RealNode before, final RealNode seed) throws Exception {
        final RealNode node = new RealNode(name, before == null ? 0 : before.port(), new UUID(name.hashCode(), System.nanoTime()),
            directory.resolve(name), before == null ? null : before.server, names);
        running.add(node);
        final String url = "gcomm://" + (seed == null ? "" : "127.0.0.1:" + seed.port());
        node.on(() -> node.server.connect(url));
        node.until(() -> node.server.state == NodeState.SYNCED);
        return node;
    }

    private static void write(final RealNode node, final String row) throws Exception {
        final long call = node.on(() -> node.server.write(row, node.name));
        node.until(() -> node.server.results.containsKey(call));
        assertEquals("commit", node.on(() -> node.server.results.get(call)));
    }

    private static void ignoreQuorum(final RealNode node) throws Exception {
        node.on(() -> {
            node.group.overrides(false, true);
            return null;
        });
    }

    @Test
    @Tag("full")
    void theMajorityKeepsItsDataWhenItIsBack() throws Exception {
        final RealNode a = start("a", null, null);
        final RealNode b = start("b", null, a);
        final RealNode c = start("c", null, a);
        for (final RealNode node : List.of(a, b, c)) {
            ignoreQuorum(node);
        }
        write(a, "common");
        c.isolate(1);
        for (final RealNode node : List.of(a, b, c)) {
            final int size = node == c ? 1 : 2;
            node.until(() -> node.server.view.members().size() == size && node.server.view.status() == View.Status.PRIMARY);
        }
        write(a, "kept");
        for (int i = 0; i < 20; i++) {
            write(c, "alone" + i);
        }
        c.kill();
        running.remove(c);
        final RealNode again = start("c", c, a);
        write(again, "together");
        for (final RealNode node : List.of(a, b, again)) {
            node.until(() -> node.server.rows.containsKey("together"));
            assertFalse(node.on(node::failed), node.server.events.toString());
            assertTrue(node.on(() -> node.server.rows.containsKey("kept")), node.name);
        }
        assertEquals(3, a.on(() -> a.server.view.members().size()));
        assertEquals(1, a.on(() -> a.server.events.stream().filter("final"::equals).count()) + 1, "nobody else left");
    }
}
