// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.group.node;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.carillon.group.transport.TransportConfig;
import io.carillon.group.transport.tcp.MeshNode;
import io.carillon.group.transport.udp.UdpNode;
import java.util.List;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** All nodes stand still together for longer than a link may be silent. */
@Timeout(120)
final class SuspendedNodesTest {
    private static final long MS = 1_000_000L;
    private static final long PING_NS = 20 * MS;
    private static final long SILENT_NS = 1200 * MS;
    /** Longer than the silence of a bulk connection, which is five times that of a link. */
    private static final long PAUSE_NS = 6 * SILENT_NS;

    private static void suspend(final TestNode node, final long untilNs) {
        node.loop.execute(() -> {
            while (System.nanoTime() - untilNs < 0) {
                LockSupport.parkNanos(untilNs - System.nanoTime());
            }
        });
    }

    @ParameterizedTest
    @ValueSource(strings = {"tcp", "udp"})
    @Tag("full")
    void noLinkEndsAsSilent(final String transport) throws Exception {
        final TransportConfig config = (transport.equals("tcp") ? MeshNode.loopback() : UdpNode.config(UdpNode.KEY))
            .withPatience(3000 * MS, PING_NS, SILENT_NS);
        try (TestNode a = new TestNode("a", config); TestNode b = new TestNode("b", config); TestNode c = new TestNode("c", config)) {
            a.join(true).awaitVoters(1);
            b.join(false, a).awaitVoters(2);
            c.join(false, a).awaitVoters(3);
            final List<TestNode> all = List.of(a, b, c);
            final long untilNs = System.nanoTime() + PAUSE_NS;
            all.forEach(node -> suspend(node, untilNs));
            for (final TestNode node : all) {
                node.until(() -> node.loop.nowNs() - untilNs > 20 * PING_NS); // by then each connection has been judged
                assertEquals(List.of(), node.on(() -> node.node.mesh().faults()));
            }
        }
    }
}
