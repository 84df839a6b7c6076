// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.group.node;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.carillon.group.ring.RingConfig;
import io.carillon.group.transport.TransportConfig;
import io.carillon.group.transport.tcp.MeshNode;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** {@code evs.suspect_timeout} and {@code evs.keepalive_period} of a member that runs. */
@Timeout(value = 3, unit = TimeUnit.MINUTES)
final class ChangedPatienceTest {
    private static final TransportConfig LOOPBACK = MeshNode.loopback();

    /** {@link TestNode}s have five minutes of patience with each other, longer than this test may take. */
    @Test
    @Tag("full")
    void whoHangsIsSuspectedByThePatienceSetMeanwhile() throws Exception {
        final CountDownLatch hangs = new CountDownLatch(1);
        try (TestNode a = new TestNode("a", LOOPBACK); TestNode b = new TestNode("b", LOOPBACK); TestNode c = new TestNode("c", LOOPBACK)) {
            GroupNodeTest.three(a, b, c);
            for (final TestNode node : List.of(a, b)) {
                node.on(() -> {
                    node.node.ringConfig(RingConfig.defaults(node.name));
                    return null;
                });
            }
            assertEquals(3, a.on(() -> a.node.view().members().size()));
            try {
                c.hang(hangs);
                a.awaitVoters(2);
                b.awaitVoters(2);
            } finally {
                hangs.countDown(); // before it is closed
            }
        }
    }
}
