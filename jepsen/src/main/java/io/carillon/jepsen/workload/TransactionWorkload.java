// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.jepsen.workload;

import io.carillon.jepsen.checker.Anomaly;
import io.carillon.jepsen.checker.Dependencies;
import io.carillon.jepsen.checker.HistoryVerdict;
import io.carillon.jepsen.checker.InnoDbLevel;
import io.carillon.jepsen.checker.ListAppendDependencies;
import io.carillon.jepsen.checker.Model;
import io.carillon.jepsen.checker.RegisterDependencies;
import io.carillon.jepsen.checker.Transaction;
import io.carillon.jepsen.checker.TransactionJudge;
import io.carillon.jepsen.checker.WriteFates;
import io.carillon.jepsen.database.Refusal;
import io.carillon.jepsen.database.Session;
import io.carillon.jepsen.history.MicroOp;
import io.carillon.jepsen.history.Operation;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;

/** Transactions of a few reads and writes, of lists or of registers. */
public final class TransactionWorkload implements Workload {
    private static final int FINAL_KEYS = 8;
    private static final int TABLES = 3;
    /** One of so many transactions is given up by its client: nobody may see it. */
    private static final int GIVEN_UP = 50;

    private final KeyPool keys;
    private final Shape shape;
    private final boolean registers;
    private final long pauseMaxNs;
    private final boolean declaresReadOnly;

    /** Between steps clients wait for up to {@code pauseMaxNs}, so that transactions overlap. */
    public TransactionWorkload(final boolean registers, final Shape shape, final long pauseMaxNs) {
        this(registers, shape, new TransactionStyle(pauseMaxNs, TransactionStyle.HOT_KEYS, false));
    }

    TransactionWorkload(final boolean registers, final Shape shape, final TransactionStyle style) {
        keys = new KeyPool(registers, style.keys());
        this.shape = shape;
        this.registers = registers;
        pauseMaxNs = style.pauseMaxNs();
        declaresReadOnly = style.declaresReadOnly();
    }

    @Override
    public List<String> tables() {
        return Stream.iterate(0, nth -> nth < TABLES, nth -> nth + 1).map(nth -> "t" + nth).toList();
    }

    private static String table(final Object key) {
        return "t" + (Long)key % TABLES;
    }

    @Override
    public Task next(final Random random) {
        return new Task(Transaction.FUNCTION, List.copyOf(shape.steps(keys, random)));
    }

    @Override
    public Object perform(final Session session, final Task task, final Random random) {
        final List<MicroOp> done = steps(session, task, random);
        if (random.nextInt(GIVEN_UP) == 0) {
            session.rollback();
            throw new Refusal(Refusal.Outcome.GIVEN_UP, "the client gave it up");
        }
        session.commit();
        return done;
    }

    @Override
    public Object performFinal(final Session session, final Task task) {
        final List<MicroOp> done = steps(session, task, null);
        session.commit();
        return done;
    }

    /** With {@code random} there are pauses between. */
    private List<MicroOp> steps(final Session session, final Task task, final Random random) {
        final List<MicroOp> done = new ArrayList<>();
        if (declaresReadOnly && isReadOnly(task)) {
            session.beginReadOnly();
        } else {
            session.begin();
        }
        for (final Object step : (List<?>)task.value()) {
            if (random != null && pauseMaxNs > 0) {
                LockSupport.parkNanos(random.nextLong(pauseMaxNs));
            }
            done.add(step(session, (MicroOp)step));
        }
        return done;
    }

    private static boolean isReadOnly(final Task task) {
        return ((List<?>)task.value()).stream().allMatch(step -> step instanceof MicroOp.ReadList || step instanceof MicroOp.ReadRegister);
    }

    private static MicroOp step(final Session session, final MicroOp step) {
        final long key = (Long)step.key();
        switch (step) {
            case MicroOp.Append append -> session.append(table(key), key, Long.toString(append.element()));
            case MicroOp.Write write -> session.write(table(key), key, Long.toString(write.value()));
            case MicroOp.ReadList read -> {
                final String text = session.read(table(key), key);
                return new MicroOp.ReadList(key, text == null ? null : Stream.of(text.split(",")).mapToLong(Long::parseLong).toArray());
            }
            case MicroOp.ReadRegister read -> {
                final String text = session.read(table(key), key);
                return new MicroOp.ReadRegister(key, text == null ? null : Long.valueOf(text));
            }
        }
        return step;
    }

    @Override
    public List<Task> finalTasks() {
        final List<Task> tasks = new ArrayList<>();
        for (long first = 0; first < keys.end(); first += FINAL_KEYS) {
            final List<MicroOp> reads = new ArrayList<>();
            for (long key = first; key < Math.min(first + FINAL_KEYS, keys.end()); key++) {
                reads.add(keys.read(key));
            }
            tasks.add(new Task(Transaction.FUNCTION, List.copyOf(reads)));
        }
        return tasks;
    }

    /** The promised models, and what no model excuses. Without final reads nothing is said of what is lost. */
    @Override
    public List<Finding> judge(final List<Operation> history, final List<String> promises) {
        final List<Transaction> transactions = Transaction.of(history);
        final WriteFates fates = new WriteFates(transactions);
        final List<Anomaly> unwritten = fates.unwritten();
        if (!unwritten.isEmpty()) {
            return List.of(new Finding("nothing comes from nowhere", false, unwritten)); // and so ties no transactions to each other
        }
        final List<Finding> findings = new ArrayList<>();
        for (final String promise : promises) {
            final HistoryVerdict verdict = InnoDbLevel.named(promise).map(level -> verdict(level.parts(transactions), InnoDbLevel.OF_PARTS))
                .orElseGet(() -> verdict(transactions, Model.named(promise)));
            findings.add(new Finding(promise, verdict.valid(), verdict.anomalies()));
        }
        final int healed = FinalReads.begin(history);
        if (healed != Integer.MAX_VALUE) {
            final List<Anomaly> lost = fates.lost(healed);
            findings.add(new Finding("nothing acknowledged is lost", lost.isEmpty(), lost));
        }
        return findings;
    }

    private HistoryVerdict verdict(final List<Transaction> transactions, final Model model) {
        final Dependencies dependencies = registers ? new RegisterDependencies(transactions) : new ListAppendDependencies(transactions);
        return new TransactionJudge(dependencies).judge(model);
    }
}
