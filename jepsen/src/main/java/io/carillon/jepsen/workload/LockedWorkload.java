// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.jepsen.workload;

import io.carillon.jepsen.database.Session;
import io.carillon.jepsen.history.MicroOp;
import io.carillon.jepsen.history.Operation;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;

/**
 * Transactions that invite write skew, each behind locks that stand for its keys. Only those locks keep them apart, and on one server they
 * make them strictly serializable at every isolation level.
 */
final class LockedWorkload implements Workload {
    /** What clients lock. */
    enum Lock {
        /** A row that nobody changes, by {@code SELECT ... FOR UPDATE}. */
        ROW,
        /** A name, by {@code GET_LOCK}. */
        NAME
    }

    private static final String MUTEXES = "mutexes";
    private static final int LOCKS = 64;

    private final Lock lock;
    private final Workload guarded;

    LockedWorkload(final Lock lock, final TransactionStyle style) {
        this.lock = lock;
        guarded = new TransactionWorkload(false, Shape.SKEW, style);
    }

    @Override
    public List<String> tables() {
        return Stream.concat(guarded.tables().stream(), Stream.of(MUTEXES)).toList();
    }

    @Override
    public void fill(final Session session) {
        session.begin();
        for (int number = 0; number < LOCKS; number++) {
            session.write(MUTEXES, number, "");
        }
        session.commit();
    }

    @Override
    public Task next(final Random random) {
        return guarded.next(random);
    }

    @Override
    public Object perform(final Session session, final Task task, final Random random) {
        // All clients take them in one order, so none waits for a deadlock to time out.
        final long[] numbers = ((List<?>)task.value()).stream().mapToLong(step -> (Long)((MicroOp)step).key() % LOCKS).distinct().sorted()
            .toArray();
        if (lock == Lock.ROW) {
            session.begin();
            for (final long number : numbers) {
                session.lockRow(MUTEXES, number);
            }
            return guarded.perform(session, task, random);
        }
        try {
            for (final long number : numbers) {
                session.lockName("carillon_jepsen." + number);
            }
            return guarded.perform(session, task, random);
        } finally {
            session.unlockNames();
        }
    }

    @Override
    public Object performFinal(final Session session, final Task task) {
        return guarded.performFinal(session, task);
    }

    @Override
    public List<Task> finalTasks() {
        return guarded.finalTasks();
    }

    @Override
    public List<Finding> judge(final List<Operation> history, final List<String> promises) {
        return guarded.judge(history, promises);
    }
}
