// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.jepsen.ddl;

import io.carillon.jepsen.cluster.Cluster;
import io.carillon.jepsen.database.SqlDatabase;
import io.carillon.jepsen.nemesis.Fault;
import io.carillon.jepsen.nemesis.Schedule;
import io.carillon.jepsen.workload.Finding;
import java.io.PrintWriter;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiConsumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The fault {@code long-ddl} of one run. One thread sends DDL, whatever other faults do meanwhile. On each node another one writes to the
 * ballast and checks that node's definitions.
 *
 * <p><b>Threading:</b> one thread calls the methods, in the order in which they stand here.
 */
public final class DdlFault {
    private static final String OPENED = "write sets of other tables pass it";
    private static final String REPEATED = "It runs again before this node is synced";
    /** Longer than a statement on the ballast takes, also behind another one and a pause. */
    private static final int ANSWER_WITHIN_MS = 120_000;
    private static final long RECONNECT_MS = 100;
    private static final long BETWEEN_WRITES_MS = 50;
    private static final int WRITES_PER_CHECK = 10;

    private interface Work {
        void run() throws InterruptedException;
    }

    private final Cluster cluster;
    private final SqlDatabase database;
    private final long seed;
    private final Ballast ballast;
    private final DdlJudge judge;
    private final DdlClient client;
    private final List<Thread> threads = new ArrayList<>();
    private final CountDownLatch stopped = new CountDownLatch(1);
    private final AtomicInteger interruptedSessions = new AtomicInteger();
    private volatile @Nullable RuntimeException broken;

    /** The cluster must be one of servers. {@code log} gets each statement and its answer. */
    public DdlFault(final Cluster cluster, final List<String> workloadTables, final int ballastRows, final long seed,
        final PrintWriter log) {
        this.cluster = cluster;
        this.seed = seed;
        database = (SqlDatabase)cluster.database();
        ballast = new Ballast(ballastRows);
        final DdlLedger ledger = new DdlLedger();
        judge = new DdlJudge(ledger, ballast, Stream.concat(Stream.of(Ballast.TABLE), workloadTables.stream()).toList());
        client = new DdlClient(new Changes(new Random(seed), workloadTables, ledger), ledger, judge, log);
    }

    /** Creates and fills the ballast. */
    public void prepare() {
        try (Connection connection = connect(0); Statement statement = connection.createStatement()) {
            ballast.create(statement);
        } catch (final SQLException e) {
            throw new IllegalStateException("the ballast cannot be created: " + e.getMessage(), e);
        }
    }

    /** Begins to follow the schedule, whose times count from {@code startNs}. {@code witness} hears of each beginning and end. */
    public void start(final Schedule schedule, final long startNs, final BiConsumer<String, String> witness) {
        begin("ddl", () -> follow(schedule, startNs, witness));
        for (int node = 0; node < cluster.size(); node++) {
            final int written = node;
            begin("ballast-" + node, () -> write(written));
        }
    }

    private void begin(final String name, final Work work) {
        threads.add(Thread.ofPlatform().name(name).daemon().start(() -> {
            try {
                work.run();
            } catch (final InterruptedException | RuntimeException e) {
                broken = new IllegalStateException("the thread " + name + " has failed: " + e, e);
            }
        }));
    }

    private void follow(final Schedule schedule, final long startNs, final BiConsumer<String, String> witness) throws InterruptedException {
        final Random random = new Random(seed);
        for (final Schedule.Event event : schedule.ddlEvents()) {
            if (stopsWithin(event.atMs() - msSince(startNs))) {
                return;
            }
            if (msSince(startNs) > event.endMs()) {
                continue; // the last statement has outlasted this event
            }
            witness.accept(Fault.LONG_DDL.label(), event.names());
            do {
                final int node = event.nodes().get(random.nextInt(event.nodes().size()));
                try (Connection connection = connect(node)) {
                    client.sendNext(node, connection);
                } catch (final SQLException e) {
                    interruptedSessions.incrementAndGet();
                }
            } while (msSince(startNs) < event.endMs() && !stopsWithin(RECONNECT_MS));
            witness.accept("end-" + Fault.LONG_DDL.label(), event.names());
        }
    }

    private void write(final int node) throws InterruptedException {
        final Random random = new Random(seed + node);
        do {
            try (Connection connection = connect(node); Statement statement = connection.createStatement()) {
                for (int count = 0; !stopsWithin(BETWEEN_WRITES_MS); count++) {
                    if (count % WRITES_PER_CHECK == 0) {
                        judge.checkDefinitions(node, statement);
                    }
                    ballast.write(statement, random);
                }
            } catch (final SQLException e) {
                interruptedSessions.incrementAndGet();
            }
        } while (!stopsWithin(RECONNECT_MS));
    }

    private boolean stopsWithin(final long ms) throws InterruptedException {
        return stopped.await(ms, TimeUnit.MILLISECONDS);
    }

    private static long msSince(final long startNs) {
        return TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - startNs);
    }

    private Connection connect(final int node) throws SQLException {
        return database.connectPatiently(node, ANSWER_WITHIN_MS);
    }

    /** No further statement is sent; does not wait. */
    public void stop() {
        stopped.countDown();
    }

    /** Waits for the answers to the last statements. Throws if something is wrong with the suite. */
    public void join() throws InterruptedException {
        for (final Thread thread : threads) {
            thread.join();
        }
        if (broken != null) {
            throw broken;
        }
    }

    /** Reads all nodes of a healed cluster; throws {@link IllegalStateException} if one takes no DDL, or cannot be read. */
    public void readEnd() {
        for (int node = 0; node < cluster.size(); node++) {
            try (Connection connection = connect(node); Statement statement = connection.createStatement()) {
                // A statement whose client has lost its connection may still run. Other DDL waits for it, which a read need not do.
                statement.execute("DROP TABLE IF EXISTS no_such_table");
                judge.readEnd(node, statement);
            } catch (final SQLException e) {
                throw new IllegalStateException("node n" + (node + 1) + " takes no DDL or cannot be read in the end: " + e.getErrorCode()
                    + " " + e.getMessage(), e);
            }
        }
    }

    /** What must hold of definitions and of the ballast. */
    public List<Finding> findings() {
        final List<Finding> findings = new ArrayList<>(judge.findings());
        findings.add(DdlJudge.finding("DDL statements have answers", "too-few-answers",
            client.tally().hasAcknowledged() ? List.of() : List.of("none was acknowledged, which says nothing of DDL")));
        return findings;
    }

    /** How much DDL there was, in sentences. */
    public String summary() {
        return client.tally() + ". Nodes let write sets pass a statement " + cluster.countInLogs(OPENED) + " times, and ran one again"
            + " after a crash " + cluster.countInLogs(REPEATED) + " times. The ballast took " + ballast.acknowledgedWrites()
            + " transactions; faults and conflicts ended " + interruptedSessions + " sessions.";
    }
}
