// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.mysql.provider;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Test;

/** Victims of brute force. */
@SuppressWarnings("restricted")
final class BruteForceTest extends ProviderFixture {
    @Test
    void aVictimThatWasNotSentFailsWithoutASeqno() throws Exception {
        final FakeServer a = founder();
        final ServerTransaction victim = new ServerTransaction(a, 101).writes("db", "t", "row").data("victim");
        assertEquals(OK, ServerTransaction.abort(a, 5, 101));
        assertEquals(OK, ServerTransaction.abort(a, 6, 101), "the applier of a streaming transaction may have the same id");
        assertEquals(TRX_FAIL, victim.certify());
        assertEquals(-1, victim.seqno());
        victim.release();
        assertEquals(OK, ServerTransaction.abort(a, 5, 999), "an unknown transaction");
        assertEquals(OK, new ServerTransaction(a, 102).writes("db", "t", "row").data("next").commit());
    }

    @Test
    void aVictimWhoseWriteSetIsOrderedIsReplayed() throws Exception {
        final FakeServer a = founder();
        final FakeServer b = joiner(1, a);
        cluster.onLoop(() -> cluster.nodes.get(0).silent = true);
        final ServerTransaction victim = new ServerTransaction(a, 101).writes("db", "t", "row").data("victim");
        final FutureTask<Integer> status = inBackground(victim::certify);
        awaitUnordered();
        assertEquals(OK, ServerTransaction.abort(a, 3, 101));
        cluster.onLoop(() -> {
            cluster.nodes.get(0).speak();
            return null;
        });
        assertEquals(BF_ABORT, status.get());
        assertEquals(3, victim.seqno());
        assertEquals(OK, victim.replay());
        victim.release();
        assertEquals(new FakeServer.Applied(3, ServerTransaction.PLAIN, "victim", 101, true), a.applied.get(0));
        b.await("applied 3 victim");
        assertEquals("1", a.statistics().get("local_replays"));
    }

    private void awaitUnordered() throws Exception {
        while (cluster.onLoop(() -> cluster.nodes.get(0).unorderedCount()) == 0) {
            assertFalse(Thread.interrupted(), "the test has timed out");
            Thread.onSpinWait();
        }
    }

    @Test
    void whoIsOrderedBeforeIsNoVictim() throws Exception {
        final FakeServer a = founder();
        final ServerTransaction trx = new ServerTransaction(a, 101).writes("db", "t", "row").data("x");
        assertEquals(OK, trx.certify());
        assertEquals(NOT_ALLOWED, ServerTransaction.abort(a, trx.seqno() + 1, 101));
        assertEquals(OK, trx.enter());
        trx.leave();
        trx.release();
        assertEquals(trx.seqno(), a.lastCommitted());
    }
}
