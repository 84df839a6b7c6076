// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.jepsen.workload;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.carillon.jepsen.database.MemoryDatabase;
import io.carillon.jepsen.database.MemoryDatabase.Bug;
import io.carillon.jepsen.database.Refusal;
import io.carillon.jepsen.database.Session;
import io.carillon.jepsen.run.Recorder;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.Test;

class TransactionStyleTest {
    private static final String SESSIONS = "strong-session-snapshot-isolation";
    private static final int KEYS = 1000;

    @Test
    void amongManyKeysClientsSeldomMeet() {
        final KeyPool keys = new KeyPool(false, KEYS);
        final Random one = new Random(1);
        final Random other = new Random(2);
        final Set<Long> used = new HashSet<>();
        int met = 0;
        for (int round = 0; round < 20 * KEYS; round++) {
            final long key = keys.any(one);
            used.add(key);
            met += key == keys.any(other) ? 1 : 0;
        }
        assertEquals(KEYS, used.size());
        assertTrue(met < 50, "they met " + met + " times");
    }

    @Test
    void aDeclaredReadThatMissesItsSessionsWriteIsFound() {
        assertFalse(isKept(SESSIONS, Bug.STALE_DECLARED_READS, true));
        assertTrue(isKept("snapshot-isolation", Bug.STALE_DECLARED_READS, true), "a transaction that writes was declared read-only");
        assertTrue(isKept(SESSIONS, Bug.STALE_DECLARED_READS, false));
        assertTrue(isKept(SESSIONS, Bug.NONE, true));
    }

    /** One client on this thread, so the seed decides everything. */
    private static boolean isKept(final String promise, final Bug bug, final boolean declaresReadOnly) {
        final Workload workload = Load.APPEND.workload(new TransactionStyle(0, KEYS, declaresReadOnly));
        final MemoryDatabase database = new MemoryDatabase(1, bug);
        database.createTables(workload.tables().toArray(String[]::new));
        final Recorder recorder = new Recorder(0);
        final Random random = new Random(1);
        try (Session session = database.connect(0)) {
            for (int done = 0; done < 200; done++) {
                final Task task = workload.next(random);
                recorder.invoke(0, task.function(), task.value(), task.key());
                try {
                    recorder.ok(0, workload.perform(session, task, random));
                } catch (final Refusal refusal) {
                    assertEquals(Refusal.Outcome.GIVEN_UP, refusal.outcome());
                    recorder.fail(0, refusal.getMessage());
                }
            }
        }
        return workload.judge(recorder.finish(), List.of(promise)).stream().allMatch(Finding::kept);
    }
}
