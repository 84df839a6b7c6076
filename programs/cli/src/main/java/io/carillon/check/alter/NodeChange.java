// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.check.alter;

import io.carillon.sql.Server;
import io.carillon.sql.StepFailure;
import io.carillon.sql.StepFailure.Kind;
import java.io.PrintStream;
import java.time.Duration;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** The change of one node: drain it, run the statement there, wait until it has caught up, and end the drain. */
final class NodeChange {
    private static final int ATTEMPTS = 5;
    private static final int LOCK_WAIT_TIMEOUT = 1205;
    private static final Duration WATCH_PERIOD = Duration.ofMillis(500);
    private static final Duration REPORT_PERIOD = Duration.ofSeconds(30);

    private final LeasedCluster cluster;
    private final ClusterNode node;
    private final NodeLease lease;
    private final ChangePlan plan;
    private final PrintStream out;

    NodeChange(final LeasedCluster cluster, final ClusterNode node, final ChangePlan plan, final PrintStream out) {
        this.cluster = cluster;
        this.node = node;
        this.lease = cluster.lease(node);
        this.plan = plan;
        this.out = out;
    }

    void run(final boolean drains) throws Refused, StepFailure, InterruptedException {
        if (drains) {
            drain();
        }
        say("changing the table");
        final long beganNs = System.nanoTime();
        alter();
        plan.confirmChanged(node);
        lease.set(LeaseState.REBUILT, plan.change().rebuilds());
        say("changed in " + secondsSince(beganNs) + ", catching up");
        final long changedNs = System.nanoTime();
        cluster.awaitCaughtUp(node);
        if (drains) {
            lease.set(LeaseState.DRAINS, false);
            cluster.await(() -> cluster.routing(node).drain().equals("lease") ? Optional.of(node.name() + " is still drained")
                : Optional.empty());
        }
        say("done, caught up in " + secondsSince(changedNs));
    }

    private void drain() throws StepFailure, InterruptedException {
        cluster.await(() -> {
            for (final ClusterNode other : cluster.nodes()) {
                if (!other.equals(node) && !cluster.routing(other).isDrained()) {
                    return Optional.empty();
                }
            }
            return Optional.of("all nodes but " + node.name() + " are drained, so its clients have nowhere to go");
        });
        say("draining");
        lease.set(LeaseState.DRAINS, true);
        cluster.await(() -> {
            final ClusterNode.Routing routing = cluster.routing(node);
            return routing.isDrained() && !routing.isWriter() && routing.clients() == 0 ? Optional.empty()
                : Optional.of(node.name() + " still has clients of endpoints. carillon endpoint sessions shows what keeps them there");
        });
    }

    /** MySQL's plugin disconnects the statement if it blocks an applier for a second. On MariaDB only an operator ends it. */
    private void alter() throws Refused, StepFailure, InterruptedException {
        for (int attempt = 1;; attempt++) {
            cluster.awaitAllSynced();
            plan.requireExpectedDefinitions();
            final Optional<StepFailure> failure = attempt();
            if (failure.isEmpty()) {
                return;
            }
            final boolean mayPass = node.server().isMariaDb() ? failure.get().errorCode() == LOCK_WAIT_TIMEOUT
                : failure.get().kind() == Kind.DISTURBED;
            cluster.awaitEndOfStatement(node);
            if (plan.hasJustChanged(node)) {
                return; // the connection was closed while the statement committed
            }
            if (!mayPass) {
                throw failure.get();
            }
            if (attempt == ATTEMPTS) {
                throw afterLastAttempt(failure.get());
            }
            say("retrying the statement after: " + failure.get().reason());
            cluster.awaitCaughtUp(node);
        }
    }

    /** A closed connection has no error number, and the driver's message does not tell why it was closed. */
    private StepFailure afterLastAttempt(final StepFailure last) {
        return last.errorCode() > 0 ? last : new StepFailure(Kind.DISTURBED, node.server(), "the statement has failed " + ATTEMPTS
            + " times, and its last connection was lost (" + last.reason() + "). A node disconnects the statement if it delays the writes"
            + " of other nodes for a second, as when it waits for an open transaction that has used the table. End such transactions"
            + " on this node");
    }

    /** Returns the error of the statement itself. If anything else fails, or the user interrupts, the statement is killed. */
    private Optional<StepFailure> attempt() throws StepFailure, InterruptedException {
        final Server session = node.openLocalSession(true);
        final String statement = plan.statementFor(node);
        final FutureTask<Optional<StepFailure>> running = new FutureTask<>(() -> {
            try {
                session.run(statement);
                return Optional.empty();
            } catch (final StepFailure failure) {
                return Optional.of(failure);
            }
        });
        lease.admit(session);
        final Thread thread = Thread.ofPlatform().daemon().start(running);
        try {
            return watch(running);
        } finally {
            // A KILL that comes before the statement has begun is without effect. If the node does not answer, the process ends anyway.
            while (!thread.join(LeasedCluster.POLL_PERIOD)) {
                node.server().run("KILL QUERY " + session.sessionId());
            }
            session.disconnect();
        }
    }

    private Optional<StepFailure> watch(final FutureTask<Optional<StepFailure>> running) throws StepFailure, InterruptedException {
        final long beganNs = System.nanoTime();
        long reportedNs = beganNs;
        while (true) {
            try {
                return running.get(WATCH_PERIOD.toMillis(), TimeUnit.MILLISECONDS);
            } catch (final ExecutionException failure) {
                throw new IllegalStateException(failure.getCause());
            } catch (final TimeoutException stillRuns) {
                cluster.requireNotCancelled();
                lease.requireHeld();
                if (node.routing().filter(ClusterNode.Routing::isLogFull).isPresent()) {
                    throw new StepFailure(Kind.DISTURBED, node.server(), "the disk of the log is almost full. Make room there");
                }
                if (System.nanoTime() - reportedNs > REPORT_PERIOD.toNanos()) {
                    reportedNs = System.nanoTime();
                    say("running for " + secondsSince(beganNs) + node.runningStatement().map(state -> " (" + state + ")").orElse(""));
                }
            }
        }
    }

    private void say(final String progress) {
        out.println(node.name() + ": " + progress);
    }

    private static String secondsSince(final long beganNs) {
        return String.format(Locale.ROOT, "%.1f s", (System.nanoTime() - beganNs) / 1e9);
    }
}
