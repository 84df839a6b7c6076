// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.jepsen.workload;

import io.carillon.jepsen.checker.Anomaly;
import io.carillon.jepsen.database.Session;
import io.carillon.jepsen.history.Operation;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Small transactions, judged as ever, while now and then a client does something heavy: changes a table's definition, or
 * writes megabytes at once, of which everybody sees all or nothing.
 */
public final class DisturbedWorkload implements Workload {
    /** What is heavy. */
    public enum Weight {
        /** A column comes or goes, in a table that all use. */
        DEFINITION,
        /** Some rows are replaced at once, each by up to two megabytes. */
        SIZE
    }

    private static final String LARGE = "large";
    private static final String WRITE = "write-large";
    private static final String DEFINE = "define";
    private static final String READ = "read-large";
    private static final Task LOOK = new Task(READ, null);
    private static final int RARE = 100;
    private static final int ROWS = 4;
    private static final int LENGTH_MAX = 2 << 20;

    private final TransactionWorkload small;
    private final Weight weight;
    private final AtomicLong versions = new AtomicLong();

    public DisturbedWorkload(final TransactionWorkload small, final Weight weight) {
        this.small = small;
        this.weight = weight;
    }

    @Override
    public List<String> tables() {
        final List<String> tables = new ArrayList<>(small.tables());
        tables.add(LARGE);
        return tables;
    }

    /** A large write is {version, length of each row}. */
    @Override
    public Task next(final Random random) {
        if (random.nextInt(RARE) > 0) {
            return small.next(random);
        }
        if (weight == Weight.SIZE) {
            return random.nextInt(3) == 0 ? LOOK : new Task(WRITE, List.of(versions.getAndIncrement(), (long)random.nextInt(LENGTH_MAX)));
        }
        // Only MariaDB reads these comments; MySQL has no such clauses.
        return new Task(DEFINE, "ALTER TABLE " + small.tables().get(random.nextInt(small.tables().size()))
            + (random.nextBoolean() ? " ADD COLUMN /*M! IF NOT EXISTS */ more INT DEFAULT 7" : " DROP COLUMN /*M! IF EXISTS */ more"));
    }

    @Override
    public Object perform(final Session session, final Task task, final Random random) {
        switch (task.function()) {
            case DEFINE -> session.define((String)task.value());
            case WRITE -> {
                final List<?> value = (List<?>)task.value();
                final String text = value.get(0) + ":" + "x".repeat(((Long)value.get(1)).intValue());
                session.begin();
                for (int row = 0; row < ROWS; row++) {
                    session.write(LARGE, row, text);
                }
                session.commit();
            }
            case READ -> {
                return look(session);
            }
            default -> {
                return small.perform(session, task, random);
            }
        }
        return task.value();
    }

    /** {version, length} of each row. */
    private static List<List<Long>> look(final Session session) {
        session.begin();
        final List<List<Long>> rows = session.scan(LARGE, 0, ROWS).values().stream().map(text -> {
            final int colon = text.indexOf(':');
            return List.of(Long.valueOf(text.substring(0, colon)), (long)text.length() - colon - 1);
        }).toList();
        session.commit();
        return rows;
    }

    @Override
    public List<Task> finalTasks() {
        final List<Task> tasks = new ArrayList<>(small.finalTasks());
        tasks.add(LOOK);
        return tasks;
    }

    @Override
    public Object performFinal(final Session session, final Task task) {
        return task.equals(LOOK) ? look(session) : small.performFinal(session, task);
    }

    @Override
    public List<Finding> judge(final List<Operation> history, final List<String> promises) {
        final List<Finding> findings = new ArrayList<>(small.judge(history, promises));
        final List<Anomaly> torn = new ArrayList<>();
        for (final Operation operation : history) {
            if (operation.type() == Operation.Type.OK && operation.function().equals(LOOK.function())) {
                final List<?> rows = (List<?>)operation.value();
                if (rows.size() % ROWS != 0 || rows.stream().distinct().count() > 1) {
                    torn.add(new Anomaly("torn", "operation " + operation.index() + " saw a part of a write, or of several: " + rows,
                        List.of()));
                }
            }
        }
        findings.add(new Finding("large transactions are seen whole", torn.isEmpty(), torn));
        return findings;
    }
}
