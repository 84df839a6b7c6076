// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.jepsen.workload;

import io.carillon.jepsen.checker.Anomaly;
import io.carillon.jepsen.checker.RegisterLinearizability;
import io.carillon.jepsen.database.Refusal;
import io.carillon.jepsen.database.Session;
import io.carillon.jepsen.history.Operation;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Registers that are read, written, and changed if they hold what is expected, one at a time. Whoever shows nothing stale
 * answers as if there were one copy of each.
 */
public final class LinearizableWorkload implements Workload {
    private static final String TABLE = "registers";
    private static final String READ = "read";
    private static final String WRITE = "write";
    private static final String CHANGE = "cas";
    private static final int LIVE = 5;
    /** The live keys are replaced after so many tasks: those of which nobody knows stay open, and make judging hard. */
    private static final int GENERATION = 400;
    private static final int FINAL_GENERATIONS = 10;
    private static final int VALUES = 5;

    private final AtomicLong tasks = new AtomicLong();

    @Override
    public List<String> tables() {
        return List.of(TABLE);
    }

    @Override
    public Task next(final Random random) {
        final long key = tasks.getAndIncrement() / GENERATION * LIVE + random.nextInt(LIVE);
        final long value = random.nextInt(VALUES);
        return switch (random.nextInt(3)) {
            case 0 -> new Task(READ, null, key);
            case 1 -> new Task(WRITE, value, key);
            default -> new Task(CHANGE, List.of((long)random.nextInt(VALUES), value), key);
        };
    }

    @Override
    public Object perform(final Session session, final Task task, final Random random) {
        final long key = task.key();
        Object answer = task.value();
        session.begin();
        switch (task.function()) {
            case READ -> {
                final String text = session.read(TABLE, key);
                answer = text == null ? null : Long.valueOf(text);
            }
            case WRITE -> session.write(TABLE, key, task.value().toString());
            default -> {
                final List<?> change = (List<?>)task.value();
                if (!change.get(0).toString().equals(session.read(TABLE, key))) {
                    session.rollback();
                    throw new Refusal(Refusal.Outcome.GIVEN_UP, "it holds something else");
                }
                session.write(TABLE, key, change.get(1).toString());
            }
        }
        session.commit();
        return answer;
    }

    /** The keys that were used last: what is lost when nodes die was written shortly before. */
    @Override
    public List<Task> finalTasks() {
        final long end = (tasks.get() / GENERATION + 1) * LIVE;
        final List<Task> reads = new ArrayList<>();
        for (long key = Math.max(0, end - FINAL_GENERATIONS * LIVE); key < end; key++) {
            reads.add(new Task(READ, null, key));
        }
        return reads;
    }

    @Override
    public List<Finding> judge(final List<Operation> history, final List<String> promises) {
        final List<Anomaly> wrong = new ArrayList<>();
        RegisterLinearizability.violations(history).values().forEach(words -> wrong.add(new Anomaly("not-linearizable", words, List.of())));
        return List.of(new Finding("each register answers as one copy", wrong.isEmpty(), wrong));
    }
}
