// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.group.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.parallel.ExecutionMode.CONCURRENT;

import io.carillon.group.MemberId;
import io.carillon.group.ring.RingState;
import io.carillon.group.transport.LinkRefusal;
import io.carillon.group.transport.PeerAddress;
import io.carillon.group.transport.TransportConfig;
import io.carillon.group.transport.tcp.MeshNode;
import io.carillon.group.transport.udp.UdpNode;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Strangers and clones over real sockets. {@link GroupGateTest} has the rules. */
@Timeout(120)
final class StrangersTest {
    private static TransportConfig config(final String transport) {
        return transport.equals("tcp") ? MeshNode.loopback() : UdpNode.config(UdpNode.KEY);
    }

    private static long view(final TestNode node) throws Exception {
        return node.on(() -> node.node.view().index());
    }

    @ParameterizedTest
    @ValueSource(strings = {"tcp", "udp"})
    @Execution(CONCURRENT)
    @Tag("full")
    void aNodeOfAnotherClusterAtAMembersAddressJoinsItsOwn(final String transport) throws Exception {
        try (TestNode a = new TestNode("a", config(transport)); TestNode former = new TestNode("b", config(transport));
            TestNode other = new TestNode("other", config(transport))) {
            a.join(true).awaitVoters(1);
            former.join(false, a).awaitVoters(2);
            other.join(true).awaitVoters(1);
            final PeerAddress address = new PeerAddress("127.0.0.1", former.port());
            former.loop.execute(former.node::leave);
            a.awaitVoters(1);
            former.until(() -> former.node.port() == 0);
            final long before = view(a);
            try (TestNode stranger = new TestNode("stranger", config(transport).withListen(address))) {
                stranger.join(false, other).awaitVoters(2);
                a.until(() -> String.join("", a.node.mesh().unlinked()).contains(LinkRefusal.OTHER_GROUP.text()));
                other.awaitVoters(2);
                assertEquals(List.of(), a.on(a.node::links));
                assertEquals(before, view(a));
            }
        }
    }

    /** Its log ends with a view in which it is the only voter, but it cannot continue: that view is not known to be stable. */
    @Test
    @Execution(CONCURRENT)
    void aNodeThatWasStoppedDuringAChangeOfViewsJoinsTheGroupThatWasBegunAnew() throws Exception {
        try (TestNode a = new TestNode("a", config("tcp")); TestNode before = new TestNode("b", config("tcp"))) {
            a.join(true).awaitVoters(1);
            before.join(false, a).awaitVoters(2);
            final long stableIndex = view(before);
            final UUID group = before.on(() -> before.node.view().group());
            a.loop.execute(a.node::leave);
            before.awaitVoters(1);
            before.end();
            final RingState kept = new RingState(before.kept().self(), before.kept().promisedEpoch(), stableIndex, null, 0, true);
            try (TestNode founder = new TestNode("a", config("tcp")); TestNode b = new TestNode("b", config("tcp"), before.log, kept)) {
                founder.join(true).awaitVoters(1);
                b.loop.execute(() -> b.node.history(group));
                b.join(false, founder).awaitVoters(2);
                founder.awaitVoters(2);
            }
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"tcp", "udp"})
    @Execution(CONCURRENT)
    @Tag("full")
    void aCloneEndsAndTheMemberKeepsItsLink(final String transport) throws Exception {
        try (TestNode a = new TestNode("a", config(transport)); TestNode b = new TestNode("b", config(transport))) {
            a.join(true).awaitVoters(1);
            b.join(false, a).awaitVoters(2);
            a.awaitVoters(2);
            final long before = view(a);
            try (TestNode clone = new TestNode("clone", config(transport), new FlushedLog(), RingState.fresh(b.on(b.node::self)))) {
                clone.join(false, a);
                clone.until(() -> clone.events.stream().anyMatch(event -> event.startsWith("failed")));
                assertTrue(clone.events.toString().contains("copied from the running member b"), clone.events.toString());
            }
            assertEquals(before, view(a));
            assertEquals(0, a.on(() -> a.node.links().getFirst().faults()));
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"tcp", "udp"})
    @Execution(CONCURRENT)
    void theOriginalJoinsUnderANewIdIfItsCloneCameFirst(final String transport) throws Exception {
        try (TestNode a = new TestNode("a", config(transport)); TestNode before = new TestNode("b", config(transport))) {
            a.join(true).awaitVoters(1);
            before.join(false, a).awaitVoters(2);
            final MemberId id = before.on(before.node::self);
            before.loop.execute(before.node::leave);
            before.until(() -> before.node.port() == 0);
            before.end();
            try (TestNode clone = new TestNode("clone", config(transport), new FlushedLog(), RingState.fresh(id));
                TestNode original = new TestNode("b", config(transport), before.log, before.kept())) {
                clone.join(false, a).awaitVoters(2);
                original.join(false, a).awaitVoters(3);
                assertEquals(id, clone.on(clone.node::self));
                assertNotEquals(id, original.on(original.node::self));
            }
        }
    }
}
