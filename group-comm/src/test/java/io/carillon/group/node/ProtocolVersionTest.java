// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.group.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.carillon.group.ProtocolRange;
import io.carillon.group.ring.RingConfig;
import io.carillon.group.transport.TransportConfig;
import io.carillon.group.transport.tcp.MeshNode;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * Members of different versions over loopback, by the rules of docs/internals/formats.md, "Versions". The time limit only ends a test that
 * hangs.
 */
@Timeout(value = 2, unit = TimeUnit.MINUTES)
class ProtocolVersionTest {
    private static final TransportConfig LOOPBACK = MeshNode.loopback();
    private static final ProtocolRange OLD = new ProtocolRange(1, 1);
    private static final ProtocolRange NEW = new ProtocolRange(1, 2);
    private static final ProtocolRange LATER = new ProtocolRange(2, 3);
    private static final ProtocolRange FIRST_RELEASE = new ProtocolRange(1, ProtocolRange.ONE_SERVER - 1);

    @Test
    void theViewSpeaksWhatItsOldestMemberDoes() throws Exception {
        try (TestNode a = new TestNode("a", LOOPBACK); TestNode b = new TestNode("b", LOOPBACK); TestNode c = new TestNode("c", LOOPBACK)) {
            speaks(a, OLD).join(true);
            speaks(b, OLD).join(false, a);
            speaks(c, OLD).join(false, a);
            awaitProtocol(1, a, b, c);
            replace(c, NEW, a);
            awaitProtocol(1, a, b, c);
            assertEquals(Set.of("a", "b"), Set.copyOf(c.on(() -> c.node.view().protocolHeldBy())));
            replace(a, NEW, b);
            awaitProtocol(1, a, b, c);
            replace(b, NEW, c);
            awaitProtocol(2, a, b, c);
            assertEquals(List.of(), c.on(() -> c.node.view().protocolHeldBy()));
            replace(a, OLD, c);
            awaitProtocol(1, a, b, c);
        }
    }

    /** Its record is a view like any other: nobody needs to gather for a newer version. */
    @Test
    void whoLeavesInOrderHoldsNobodyAnyMore() throws Exception {
        try (TestNode a = new TestNode("a", LOOPBACK); TestNode b = new TestNode("b", LOOPBACK); TestNode c = new TestNode("c", LOOPBACK)) {
            speaks(a, NEW).join(true);
            speaks(b, OLD).join(false, a);
            speaks(c, NEW).join(false, a);
            awaitProtocol(1, a, b, c);
            final long epoch = a.on(() -> a.node.view().epoch());
            leave(b);
            awaitProtocol(2, a, c);
            assertEquals(epoch, a.on(() -> a.node.view().epoch()));
        }
    }

    @Test
    void whoSpeaksNoCommonVersionIsToldAndDisturbsNobody() throws Exception {
        try (TestNode a = new TestNode("a", LOOPBACK); TestNode b = new TestNode("b", LOOPBACK); TestNode c = new TestNode("c", LOOPBACK)) {
            speaks(a, LATER).join(true);
            speaks(b, NEW).join(false, a);
            awaitProtocol(2, a, b);
            final long epoch = a.on(() -> a.node.view().epoch());
            speaks(c, OLD).join(false, a, b);
            // b could talk to it, a cannot: it is linked to b alone, and no reason for a ring without a.
            c.until(() -> c.node.describe().toString().contains("speaks another protocol version"));
            a.until(() -> a.node.describe().toString().contains("speaks another protocol version"));
            a.offer("a", 1000, 100);
            b.until(() -> b.delivered.size() == 1000);
            assertEquals(epoch, a.on(() -> a.node.view().epoch()));
            assertTrue(c.on(() -> c.node.view() == null || !c.node.view().primary()));
        }
    }

    @Test
    void theFirstReleaseStaysOutUntilAMemberTakesTheGroupBack() throws Exception {
        try (TestNode a = new TestNode("a", LOOPBACK); TestNode b = new TestNode("b", LOOPBACK); TestNode c = new TestNode("c", LOOPBACK)) {
            a.join(true);
            b.join(false, a);
            awaitProtocol(ProtocolRange.OWN.newest(), a, b);
            speaks(c, FIRST_RELEASE).join(false, a, b);
            c.until(() -> c.node.describe().toString().contains("speaks another protocol version"));
            assertEquals(2, a.on(() -> a.node.view().members().size()));
            b.on(() -> {
                b.node.linksSpeak(ProtocolRange.OWN);
                return null;
            });
            replace(b, new ProtocolRange(ProtocolRange.OWN.oldest(), FIRST_RELEASE.newest()), a);
            awaitProtocol(FIRST_RELEASE.newest(), a, b, c);
        }
    }

    /** The link outlasts the hang, so no handshake would judge it again. */
    @Test
    @Tag("full")
    void theFirstReleaseDoesNotReturnOverItsOldLink() throws Exception {
        final CountDownLatch hangs = new CountDownLatch(1);
        try (TestNode a = new TestNode("a", LOOPBACK); TestNode b = new TestNode("b", LOOPBACK); TestNode c = new TestNode("c", LOOPBACK)) {
            speaks(c, FIRST_RELEASE).join(true);
            a.join(false, c);
            b.join(false, c);
            awaitProtocol(FIRST_RELEASE.newest(), a, b, c);
            for (final TestNode node : List.of(a, b)) {
                node.on(() -> {
                    node.node.ringConfig(RingConfig.defaults(node.name));
                    return null;
                });
            }
            try {
                c.hang(hangs);
                awaitProtocol(ProtocolRange.OWN.newest(), a, b);
            } finally {
                hangs.countDown();
            }
            c.until(() -> c.node.describe().toString().contains("speaks another protocol version"));
            assertEquals(2, a.on(() -> a.node.view().members().size()));
        }
    }

    private static TestNode speaks(final TestNode node, final ProtocolRange range) throws Exception {
        node.on(() -> {
            node.node.ringConfig(TestNode.patient(node.name).speaking(range));
            return null;
        });
        return node;
    }

    private static void leave(final TestNode node) throws Exception {
        node.on(() -> {
            node.node.leave();
            return null;
        });
        node.await("left");
    }

    /** The node leaves, and comes back as another program. */
    private static void replace(final TestNode node, final ProtocolRange range, final TestNode seed) throws Exception {
        leave(node);
        speaks(node, range).join(false, seed);
    }

    private static void awaitProtocol(final int version, final TestNode... nodes) throws Exception {
        for (final TestNode node : nodes) {
            node.awaitVoters(nodes.length);
            node.until(() -> node.node.view().protocol() == version);
        }
    }
}
