// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.replicator;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A client of b has a named lock, and loses it. None of its write sets may commit after a client of a has got that lock. */
final class LostLocksTest {
    private static final long NAME = 7;

    private final ToyCluster cluster = new ToyCluster();
    private final ToyServer a = cluster.seed();
    private final ToyServer b = cluster.joined("b");
    private final ToyServer c = cluster.joined("c");
    private long grantSeqno;

    @BeforeEach
    void bHasTheLock() {
        assertEquals("OK", result(b, lock(b)));
        grantSeqno = b.position.seqno();
    }

    private static long lock(final ToyServer server) {
        server.replicator.lock(++server.call, NAME, server.connection, true);
        return server.call;
    }

    private String result(final ToyServer server, final long call) {
        cluster.settle();
        return server.results.get(call);
    }

    @Test
    void aViewLeavesTheLockWithItsHolder() {
        final long waiting = lock(a);
        cluster.crash(c.group);
        assertNull(result(a, waiting));
        assertEquals("commit", result(b, b.writeAsHolder("x", grantSeqno)));
        b.replicator.unlock(NAME, b.connection);
        assertEquals("OK", result(a, waiting));
    }

    /** Its node was in all views, so certification would not refuse the write set. */
    @Test
    void aServerThatHasNotHeardOfAnOutageIsRefused() {
        cluster.outage();
        cluster.settle();
        cluster.recover(a.group, b.group, c.group);
        cluster.settle();
        assertEquals("OK", result(a, lock(a)));
        assertEquals("FENCED", result(b, b.writeAsHolder("x", grantSeqno)));
        a.replicator.unlock(NAME, a.connection);
        assertEquals("OK", result(b, lock(b)));
        assertEquals("commit", result(b, b.writeAsHolder("y", b.position.seqno())));
    }

    @Test
    void theReleaseOfADetachedServerOvertakesNoWriteSet() {
        final long waiting = lock(a);
        cluster.settle();
        b.group.refuse = 1;
        final long write = b.writeAsHolder("x", grantSeqno);
        b.replicator.detach();
        b.reattach(write);
        assertEquals("OK", result(a, waiting));
        assertEquals(Set.of(), a.rows.keySet());
    }
}
