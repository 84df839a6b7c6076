// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.replicator;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.carillon.group.MemberId;
import io.carillon.replicator.members.MemberState;
import io.carillon.wsrep.Gtid;
import io.carillon.wsrep.NodeState;
import io.carillon.wsrep.View;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Three whole nodes in one process: real rings over loopback, logs on disk, replicators, toy servers. The time limit
 * only ends a test that hangs.
 */
@Timeout(120)
class RealClusterTest {
    @TempDir
    private Path directory;
    private final ServerNames names = new ServerNames();
    private final List<RealNode> running = new ArrayList<>();
    private RealNode a;
    private RealNode b;
    private RealNode c;

    @AfterEach
    void stop() throws Exception {
        for (final RealNode node : running) {
            node.kill();
        }
    }

    private RealNode start(final String name, final String url, final RealNode before) throws Exception {
        final int port = before == null ? 0 : before.port();
        final RealNode node = new RealNode(name, port, new UUID(name.hashCode(), System.nanoTime()), directory.resolve(name),
            before == null ? null : before.server, names);
        running.add(node);
        node.on(() -> node.server.connect(url));
        return node;
    }

    private void startThree() throws Exception {
        a = start("a", "gcomm://", null);
        synced(a);
        b = start("b", url(a), null);
        c = start("c", url(a), null);
        synced(b);
        synced(c);
    }

    private static String url(final RealNode node) throws Exception {
        return "gcomm://127.0.0.1:" + node.port();
    }

    private static void synced(final RealNode node) throws Exception {
        node.until(() -> node.server.state == NodeState.SYNCED);
    }

    private void agree(final RealNode... nodes) throws Exception {
        final long call = nodes[0].on(() -> {
            nodes[0].server.replicator.syncPoint(++nodes[0].server.call);
            return nodes[0].server.call;
        });
        nodes[0].until(() -> nodes[0].server.results.containsKey(call));
        final long upTo = nodes[0].on(() -> Long.parseLong(nodes[0].server.results.get(call).substring("sync ".length())));
        assertTrue(upTo > 0);
        for (final RealNode node : nodes) {
            node.until(() -> node.server.position.seqno() >= upTo);
        }
        final String rows = nodes[0].on(() -> nodes[0].server.rows.toString());
        for (final RealNode node : nodes) {
            assertEquals(rows, node.on(() -> node.server.rows.toString()), node.name);
        }
    }

    private static void load(final int count, final long seed, final RealNode... nodes) throws Exception {
        final Random random = new Random(seed);
        for (int i = 0; i < count; i++) {
            final RealNode node = nodes[random.nextInt(nodes.length)];
            final String row = "r" + random.nextInt(50);
            final String value = "v" + seed + "-" + i;
            node.on(() -> node.server.write(row, value));
        }
        for (final RealNode node : nodes) {
            final long last = node.on(() -> node.server.call);
            node.until(() -> node.server.answered(last));
        }
    }

    @Test
    void serversThatGaveTheirSidecarsUpComeBackWithANewRing() throws Exception {
        startThree();
        for (final List<RealNode> returning : List.of(List.of(b), List.of(a, b, c))) {
            final long before = b.on(() -> b.server.view.number());
            for (final RealNode node : returning) {
                node.on(() -> {
                    node.server.returnAfterGrace();
                    return null;
                });
            }
            for (final RealNode node : running) {
                node.until(() -> node.server.view.number() > before && node.server.state == NodeState.SYNCED);
                assertEquals(false, node.on(() -> node.server.events.contains("final")));
            }
        }
    }

    @Test
    void threeNodesWriteAndAgree() throws Exception {
        startThree();
        load(600, 1, a, b, c);
        agree(a, b, c);
        assertEquals(3, a.on(() -> a.server.view.members().size()));
        assertEquals(3, a.on(() -> a.server.replicator.members().stream().mapToInt(MemberState::weight).sum()));
    }

    @Test
    void aKilledNodeComesBackFromItsLog() throws Exception {
        startThree();
        load(100, 2, a, b, c);
        c.kill();
        running.remove(c);
        a.until(() -> a.server.view.members().size() == 2);
        load(200, 3, a, b);
        final RealNode again = start("c", url(a), c);
        synced(again);
        load(100, 4, a, b, again);
        agree(a, b, again);
        assertFalse(again.on(() -> again.server.events.contains("state request needed")), again.server.events.toString());
    }

    /** Its whole process stands still: it can take no part in its leaving, and comes back when all is over. */
    @Test
    @Tag("full")
    void whoHangsIsEvictedAllTheSameAndHearsOfItLater() throws Exception {
        startThree();
        final MemberId hanging = c.on(c.group::self);
        final CountDownLatch hangs = new CountDownLatch(1);
        final CompletableFuture<String> answer = new CompletableFuture<>();
        try {
            c.loop.execute(() -> {
                try {
                    hangs.await();
                } catch (final InterruptedException e) {
                    Thread.currentThread().interrupt();
                }
            });
            a.on(() -> {
                a.server.replicator.evict(hanging, why -> answer.complete(String.valueOf(why)));
                return null;
            });
            assertEquals("null", answer.get());
            assertEquals(2, a.on(() -> a.server.replicator.members().size()));
            load(100, 5, a, b);
        } finally {
            hangs.countDown();
        }
        c.until(() -> c.server.events.contains("final"));
        assertTrue(c.on(() -> c.server.events.stream().anyMatch(event -> event.startsWith("inconsistent evicted by evs.evict"))));
        agree(a, b);
        assertEquals(2, a.on(() -> a.server.view.members().size()));
    }

    @Test
    void leaveAndComeBackUnderLoad() throws Exception {
        startThree();
        for (int i = 0; i < 3; i++) {
            load(50, 10 + i, a, b, c);
            b.on(() -> {
                b.server.replicator.disconnect(++b.server.call);
                return null;
            });
            b.until(() -> b.server.events.getLast().equals("final"));
            load(50, 20 + i, a, c);
            b.on(() -> b.server.connect(url(a)));
            synced(b);
            agree(a, b, c);
        }
    }

    @Test
    void largeWriteSetsTravelInFragments() throws Exception {
        a = start("a", "gcomm://", null);
        synced(a);
        b = start("b", url(a), null);
        synced(b);
        final String value = "0123456789abcdef".repeat(200_000);
        final long call = a.on(() -> a.server.writeLarge("big", value, 256 << 10));
        a.until(() -> a.server.results.containsKey(call));
        assertEquals("commit", a.on(() -> a.server.results.get(call)));
        agree(a, b);
        assertEquals(value.length(), b.on(() -> b.server.rows.get("big").length()));
    }

    private void overrides(final boolean ignoreSplitBrain) throws Exception {
        for (final RealNode node : running) {
            node.on(() -> {
                node.group.overrides(ignoreSplitBrain, false);
                return null;
            });
        }
    }

    /** By an operator's word both halves go on, and write; then they meet. */
    @Test
    @Tag("full")
    void ofTwoDivergedHistoriesTheLoserStartsOverFromASnapshot() throws Exception {
        a = start("a", "gcomm://", null);
        synced(a);
        b = start("b", url(a), null);
        synced(b);
        load(20, 5, a, b);
        agree(a, b);
        overrides(true);
        b.isolate(1);
        for (final RealNode node : List.of(a, b)) {
            node.until(() -> node.server.view.members().size() == 1 && node.server.view.status() == View.Status.PRIMARY);
            synced(node);
        }
        load(30, 6, a);
        load(10, 7, b);
        assertNotEquals(a.on(() -> a.server.rows.toString()), b.on(() -> b.server.rows.toString()));
        overrides(false);
        for (final RealNode node : List.of(a, b)) {
            node.on(() -> node.server.write("late", node.name));
        }
        b.isolate(0);
        for (final RealNode node : List.of(a, b)) {
            node.on(() -> node.server.write("later", node.name));
            node.until(() -> node.failed() || node.server.view.members().size() == 2);
            assertFalse(node.on(node::failed), node.server.events.toString());
        }
        synced(a);
        synced(b);
        load(20, 8, a, b);
        agree(a, b);
        for (final RealNode node : List.of(a, b)) {
            node.until(() -> node.server.answered(node.server.call));
        }
        final long asked = a.on(() -> a.server.events.stream().filter("state request needed"::equals).count())
            + b.on(() -> b.server.events.stream().filter("state request needed"::equals).count());
        assertEquals(2, asked, "b's first one, and the loser's");
    }

    @Test
    void aFounderContinuesTheHistoryOfItsDataAndOthersJoinIt() throws Exception {
        final Gtid kept = new Gtid(UUID.fromString("0f8f2c4e-5a3b-4c1d-9e7f-112233445566"), 123_456);
        Files.createDirectories(directory.resolve("a"));
        Files.writeString(directory.resolve("a").resolve("grastate.dat"),
            "uuid: " + kept.uuid() + "\nseqno: 123456\nsafe_to_bootstrap: 1\n");
        final ToyServer before = new ToyServer("a", new UUID(1, 1), Runnable::run, names);
        before.position = kept;
        before.rows.put("kept", "1");
        a = new RealNode("a", 0, new UUID("a".hashCode(), System.nanoTime()), directory.resolve("a"), before, names);
        running.add(a);
        a.on(() -> a.server.connect("gcomm://"));
        synced(a);
        assertEquals(kept.uuid(), a.on(() -> a.server.position.uuid()));
        load(20, 9, a);
        b = start("b", url(a), null);
        synced(b);
        load(50, 10, a, b);
        agree(a, b);
        assertEquals("1", b.on(() -> b.server.rows.get("kept")));
        b.kill();
        running.remove(b);
        a.until(() -> a.server.view.status() == View.Status.NON_PRIMARY || a.server.view.members().size() == 1);
        b = start("b", url(a), b);
        synced(b);
        synced(a);
        load(50, 11, a, b);
        agree(a, b);
        assertFalse(b.on(() -> b.server.events.contains("state request needed")), b.server.events.toString());
    }

    /** An operator begins from the server that has most; what its node and the others kept of their logs is older. */
    @Test
    void aFounderWhoseLogIsLostIsJoinedByThoseWhoHaveTheirs() throws Exception {
        a = start("a", "gcomm://", null);
        synced(a);
        b = start("b", url(a), null);
        synced(b);
        load(50, 12, a, b);
        agree(a, b);
        for (final RealNode node : List.of(b, a)) {
            node.kill();
            running.remove(node);
        }
        try (Stream<Path> files = Files.walk(directory.resolve("a"))) {
            for (final Path file : files.filter(file -> Files.isRegularFile(file) && !file.endsWith("grastate.dat")).toList()) {
                Files.delete(file);
            }
        }
        final Path saved = directory.resolve("a").resolve("grastate.dat");
        Files.writeString(saved, Files.readString(saved).replace("safe_to_bootstrap: 0", "safe_to_bootstrap: 1"));
        final Gtid kept = a.server.position;
        a = start("a", "gcomm://", a);
        synced(a);
        assertNotEquals(kept.uuid(), a.on(() -> a.server.position.uuid()), "b may have other transactions by the numbers that follow");
        assertEquals(kept.seqno() + 1, a.on(() -> a.server.position.seqno()));
        b = start("b", url(a), b);
        synced(b);
        load(50, 13, a, b);
        agree(a, b);
    }

    /** A server's data reaches further than its node's log; its file, with {@code seqno}, has no mark of this program. */
    private Gtid beginAhead(final int seed, final long seqno) throws Exception {
        a = start("a", "gcomm://", null);
        synced(a);
        b = start("b", url(a), null);
        synced(b);
        load(5, seed, a, b);
        agree(a, b);
        kill(b, a);
        final Gtid ahead = new Gtid(a.server.position.uuid(), a.server.position.seqno() + 100);
        a.server.position = ahead;
        Files.writeString(directory.resolve("a").resolve("grastate.dat"),
            "uuid: " + ahead.uuid() + "\nseqno: " + (seqno < 0 ? seqno : ahead.seqno()) + "\nsafe_to_bootstrap: 1\n");
        a = start("a", "gcomm://", a);
        synced(a);
        return ahead;
    }

    /** The servers went back to Galera for a while; now one of them is to begin a cluster here again. */
    @Test
    void aHistoryThatWentOnElsewhereIsBegunAtOnce() throws Exception {
        final Gtid since = beginAhead(14, 0);
        load(5, 15, a);
        assertTrue(a.on(() -> a.server.position.seqno()) > since.seqno() + 5);
    }

    /** After a loss of power, and the first start with this version: the others may have more. */
    @Test
    void aLogThatLostItsEndBeginsNoOtherHistory() throws Exception {
        assertEquals(beginAhead(16, -1).uuid(), a.on(() -> a.server.position.uuid()));
    }

    /** As cluster managers and people at night do: {@code gcomm://} at the node that they take for the best one. */
    private RealNode begin(final RealNode before) throws Exception {
        final Path saved = directory.resolve(before.name).resolve("grastate.dat");
        Files.writeString(saved, Files.readString(saved).replace("safe_to_bootstrap: 0", "safe_to_bootstrap: 1"));
        return start(before.name, "gcomm://", before);
    }

    private void kill(final RealNode... nodes) throws Exception {
        for (final RealNode node : nodes) {
            node.kill();
            running.remove(node);
        }
    }

    @Test
    @Tag("full")
    void whoBeginsAGroupThatItWasInLosesNothingThatTheOthersHave() throws Exception {
        startThree();
        load(50, 14, a, b, c);
        agree(a, b, c);
        kill(c);
        a.until(() -> a.server.view.members().size() == 2);
        load(50, 15, a, b);
        agree(a, b);
        kill(a, b);
        c = begin(c);
        synced(c);
        final long call = c.on(() -> c.server.write("late", "c"));
        assertFalse(c.on(() -> c.server.results.containsKey(call)), "nobody knows yet what the others have");
        b = start("b", url(c), b);
        synced(b);
        c.until(() -> c.server.results.containsKey(call));
        assertEquals("commit", c.on(() -> c.server.results.get(call)));
        a = start("a", url(c), a);
        synced(a);
        load(50, 16, a, b, c);
        agree(a, b, c);
        assertFalse(c.on(() -> c.server.events.contains("state request needed")), c.server.events.toString());
    }

    @Test
    void whoIsToBeginAGroupThatGoesOnJoinsIt() throws Exception {
        startThree();
        kill(c);
        a.until(() -> a.server.view.members().size() == 2);
        load(50, 17, a, b);
        c = begin(c);
        synced(c);
        load(50, 18, a, b, c);
        agree(a, b, c);
        assertEquals(3, a.on(() -> a.server.view.members().size()));
    }

    @Test
    void theLastOneOfAGroupGoesOnWithItsHistory() throws Exception {
        startThree();
        for (final RealNode node : List.of(c, b)) {
            node.port(); // it has none any more when it has left
            node.on(() -> {
                node.server.replicator.disconnect(++node.server.call);
                return null;
            });
            node.until(() -> node.server.events.getLast().equals("final"));
        }
        load(50, 19, a);
        kill(b, c, a);
        final Gtid before = a.server.position;
        a = begin(a);
        synced(a);
        load(10, 20, a);
        assertEquals(before.uuid(), a.on(() -> a.server.position.uuid()));
        assertTrue(a.on(() -> a.server.position.seqno()) > before.seqno());
    }

    /** Of two, neither can have committed anything without the other. */
    @Test
    @Tag("full")
    void oneOfTwoBeginsWithoutTheOther() throws Exception {
        a = start("a", "gcomm://", null);
        synced(a);
        b = start("b", url(a), null);
        synced(b);
        load(50, 21, a, b);
        agree(a, b);
        kill(a, b);
        b = begin(b);
        synced(b);
        load(50, 22, b);
        a = start("a", url(b), a);
        synced(a);
        agree(a, b);
    }
}
