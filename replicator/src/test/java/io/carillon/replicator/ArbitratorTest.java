// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.replicator;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.carillon.replicator.members.MemberState;
import io.carillon.wsrep.NodeState;
import io.carillon.wsrep.View;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Two nodes and an arbitrator, over loopback: what docs/operate.md, "Arbitrator" says of them. The time limit only ends a test that hangs.
 */
@Timeout(120)
class ArbitratorTest {
    @TempDir
    private Path directory;
    private final ServerNames names = new ServerNames();
    private final List<RealMember> running = new ArrayList<>();
    private RealNode a;
    private RealNode b;
    private RealArbitrator arbitrator;

    @BeforeEach
    void start() throws Exception {
        a = node("a", "gcomm://", null);
        synced(a);
        b = node("b", url(a), null);
        synced(b);
        arbitrator = arbitrator(0, null);
        votes(a, 3);
    }

    @AfterEach
    void stop() throws Exception {
        for (final RealMember member : running) {
            member.kill();
        }
    }

    private RealNode node(final String name, final String url, final RealNode before) throws Exception {
        final RealNode node = new RealNode(name, before == null ? 0 : before.port(), new UUID(name.hashCode(), System.nanoTime()),
            directory.resolve(name), before == null ? null : before.server, names);
        running.add(node);
        node.on(() -> node.server.connect(url));
        return node;
    }

    private RealArbitrator arbitrator(final int port, final BackupRequest backup) throws Exception {
        return arbitrator(port, "garb", backup);
    }

    private RealArbitrator arbitrator(final int port, final String log, final BackupRequest backup) throws Exception {
        final RealArbitrator one = new RealArbitrator(port, directory.resolve(log), "127.0.0.1:" + a.port(), backup);
        running.add(one);
        return one;
    }

    private void kill(final RealMember member) throws Exception {
        running.remove(member);
        member.kill();
    }

    private static String url(final RealNode node) throws Exception {
        return "gcomm://127.0.0.1:" + node.port();
    }

    private static void synced(final RealNode node) throws Exception {
        node.until(() -> node.server.state == NodeState.SYNCED);
    }

    private static void votes(final RealNode node, final int votes) throws Exception {
        node.until(() -> node.server.view.status() == View.Status.PRIMARY
            && node.server.replicator.members().stream().mapToInt(MemberState::weight).sum() == votes);
    }

    private static void write(final RealNode node, final int count, final String value) throws Exception {
        for (int row = 0; row < count; row++) {
            final String name = node.name + row;
            node.on(() -> node.server.write(name, value));
        }
        final long last = node.on(() -> node.server.call);
        node.until(() -> node.server.answered(last));
        assertEquals(value, node.on(() -> node.server.rows.get(node.name + (count - 1))));
    }

    /** Waits until one of the two gives a snapshot. */
    private RealNode donor() throws Exception {
        while (true) {
            for (final RealNode node : List.of(a, b)) {
                if (node.on(() -> node.server.state == NodeState.DONOR)) {
                    return node;
                }
            }
            assertFalse(Thread.interrupted(), "the test has timed out");
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(1));
        }
    }

    private static String rows(final RealNode node) throws Exception {
        return node.on(() -> node.server.rows.toString());
    }

    @Test
    void eitherNodeMayDie() throws Exception {
        kill(b);
        votes(a, 2);
        write(a, 50, "without b");
        final RealNode again = node("b", url(a), b);
        synced(again);
        votes(again, 3);
        assertEquals(rows(a), rows(again));
        kill(a);
        votes(again, 2);
        write(again, 50, "without a");
    }

    /** Two of three go on, and each is needed then; when one of them is gone for good, the other has what both acknowledged. */
    @Test
    @Tag("full")
    void whatOneNodeAndTheArbitratorHeldIsNotLostWithThatNode() throws Exception {
        b.isolate(1);
        votes(a, 2);
        write(a, 200, "while b is away");
        final String acknowledged = rows(a);
        kill(a);
        b.isolate(0);
        b.until(() -> b.group.missingVoters().equals(List.of("a")) && b.group.view().members().size() == 2);
        assertEquals(View.Status.NON_PRIMARY, b.on(() -> b.server.view.status()));
        b.on(() -> {
            b.group.bootstrap();
            return null;
        });
        synced(b);
        b.until(() -> b.server.rows.toString().equals(acknowledged));
        final long snapshots = b.on(() -> b.server.events.stream().filter("state request needed"::equals).count());
        assertEquals(1, snapshots, "with its first one");
        write(b, 10, "later");
    }

    @Test
    void itsVoteCountsAfterARestartWithItsLog() throws Exception {
        isNeededAndStartedAgain("garb");
    }

    /** It is another member then, and the node has what both acknowledged: all who voted are back. */
    @Test
    void withoutItsLogItIsKnownByItsName() throws Exception {
        isNeededAndStartedAgain("another");
    }

    private void isNeededAndStartedAgain(final String log) throws Exception {
        kill(b);
        votes(a, 2);
        write(a, 20, "one");
        kill(arbitrator);
        a.until(() -> a.server.view.status() == View.Status.NON_PRIMARY);
        arbitrator = arbitrator(arbitrator.port(), log, null);
        votes(a, 2);
        synced(a);
        write(a, 20, "two");
    }

    @Test
    void itHasAMemberMakeABackup() throws Exception {
        kill(arbitrator);
        votes(a, 2);
        a.on(() -> a.server.donates = false);
        b.on(() -> b.server.donates = false);
        final CompletableFuture<Integer> outcome = new CompletableFuture<>();
        arbitrator = arbitrator(arbitrator.port(), new BackupRequest("backup", "", outcome::complete));
        final RealNode donor = donor();
        assertFalse(outcome.isDone());
        donor.on(() -> {
            donor.server.sent(0);
            return null;
        });
        assertEquals(0, outcome.get());
        synced(a);
        synced(b);
    }
}
