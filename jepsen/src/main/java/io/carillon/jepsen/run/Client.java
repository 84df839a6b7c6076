// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.jepsen.run;

import io.carillon.jepsen.cluster.Cluster;
import io.carillon.jepsen.database.Database;
import io.carillon.jepsen.database.Refusal;
import io.carillon.jepsen.database.Session;
import io.carillon.jepsen.workload.Task;
import io.carillon.jepsen.workload.Workload;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/** One client of one node: does a task after the other, and records what came of each. */
final class Client implements Runnable {
    private static final long RECONNECT_NS = TimeUnit.MILLISECONDS.toNanos(100);

    private final Database database;
    private final Workload workload;
    private final Recorder recorder;
    private final Random random;
    private final int node;
    private final int clients;
    private final AnswerTally tally;
    private final long intervalNs;
    /** An endpoint may take the next connection to another server, which need not have seen yet what the last one did. */
    private final boolean isProcessPerConnection;
    private int process;
    private Session session;
    private volatile boolean stopped;
    private volatile RuntimeException broken;

    /** Its tasks begin at least {@code intervalNs} apart. */
    Client(final Cluster cluster, final Workload workload, final Recorder recorder, final AnswerTally tally, final int number,
        final int clients, final long seed, final long intervalNs) {
        database = cluster.endpoints().orElseGet(cluster::database);
        isProcessPerConnection = cluster.endpoints().isPresent();
        this.tally = tally;
        this.intervalNs = intervalNs;
        this.workload = workload;
        this.recorder = recorder;
        this.clients = clients;
        process = number;
        node = number % database.size();
        random = new Random(seed + number);
    }

    /** It ends after the task that it is at. */
    void stop() {
        stopped = true;
    }

    /** What no database may cause: an error of the suite; null without. */
    RuntimeException broken() {
        return broken;
    }

    @Override
    public void run() {
        try {
            while (!stopped) {
                if (isConnected()) {
                    final long nextNs = System.nanoTime() + intervalNs;
                    perform(workload.next(random));
                    LockSupport.parkNanos(nextNs - System.nanoTime());
                }
            }
        } catch (final RuntimeException e) {
            broken = e;
        } finally {
            disconnect();
        }
    }

    private void perform(final Task task) {
        recorder.invoke(process, task.function(), task.value(), task.key());
        final long startNs = System.nanoTime();
        try {
            recorder.ok(process, workload.perform(session, task, random));
            tally.succeeded(System.nanoTime() - startNs);
        } catch (final Refusal refusal) {
            tally.refused(refusal, System.nanoTime() - startNs);
            if (refusal.isDefinite()) {
                recorder.fail(process, refusal.getMessage());
            } else {
                recorder.info(process, refusal.getMessage());
            }
            if (!refusal.isDefinite() || (isProcessPerConnection && !session.isUsable())) {
                process += clients;
            }
            if (!refusal.isDefinite() || !session.isUsable()) {
                disconnect();
            }
            if (refusal.outcome() == Refusal.Outcome.CLOSED) {
                LockSupport.parkNanos(RECONNECT_NS);
            }
        }
    }

    /** A connection that is refused is no operation. */
    private boolean isConnected() {
        if (session == null) {
            final long startNs = System.nanoTime();
            try {
                session = database.connect(node);
            } catch (final Refusal refusal) {
                tally.notConnected(refusal, System.nanoTime() - startNs);
                LockSupport.parkNanos(RECONNECT_NS);
            }
        }
        return session != null;
    }

    private void disconnect() {
        if (session != null) {
            session.close();
            session = null;
        }
    }
}
