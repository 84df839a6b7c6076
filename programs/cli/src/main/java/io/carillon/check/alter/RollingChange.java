// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.check.alter;

import io.carillon.sql.Server;
import io.carillon.sql.StepFailure;
import java.io.PrintStream;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/** The course of {@code carillon alter}: take the leases, make the plan, change one node after the other, and tell the replicas. */
public final class RollingChange {
    private static final Set<String> SYSTEM_DATABASES = Set.of("mysql", "sys", "information_schema", "performance_schema");
    private static final int LONGEST_NAME = 64;

    /** The options of the command line. */
    public record Settings(boolean isDryRun, boolean drains, boolean allowsAbsentNodes, Duration timeout) {
    }

    private final LeasedCluster cluster;
    private final Settings settings;
    private final PrintStream out;
    private final boolean isMariaDb;

    private RollingChange(final LeasedCluster cluster, final Settings settings, final PrintStream out) {
        this.cluster = cluster;
        this.settings = settings;
        this.out = out;
        this.isMariaDb = cluster.nodes().getFirst().server().isMariaDb();
    }

    /** A {@link Refused} comes before any node is changed. After another failure the same command continues the change. */
    public static void run(final List<Server> servers, final TableChange change, final Settings settings, final Cancellation cancellation,
        final PrintStream out) throws Refused, StepFailure, InterruptedException {
        if (servers.stream().map(Server::series).distinct().count() > 1) {
            throw new Refused("the servers are of different series, whose definitions cannot be compared. Finish the upgrade first");
        }
        if (SYSTEM_DATABASES.stream().anyMatch(change.table().database()::equalsIgnoreCase)) {
            throw new Refused("the command does not change the server's own tables");
        }
        if (Math.max(change.table().database().length(), change.table().name().length()) > LONGEST_NAME) {
            throw new Refused("the name of a database or a table has at most " + LONGEST_NAME + " characters");
        }
        final String result;
        try (LeasedCluster cluster = new LeasedCluster(servers, settings.timeout(), cancellation, out)) {
            result = new RollingChange(cluster, settings, out).run(cluster.nodes().getFirst().foldsNames() ? change.inLowerCase() : change);
        }
        out.println(result);
    }

    /** Lets the nodes forget an interrupted change, so that they accept other DDL on its table again. */
    public static void abandon(final List<Server> servers, final Duration timeout, final Cancellation cancellation, final PrintStream out)
        throws Refused, StepFailure, InterruptedException {
        final Optional<LeaseState> unfinished;
        try (LeasedCluster cluster = new LeasedCluster(servers, timeout, cancellation, out)) {
            final Map<ClusterNode, LeaseState> expired = cluster.awaitExpiry();
            unfinished = expired.values().stream().filter(state -> state.has(LeaseState.UNFINISHED)).findAny();
            cluster.awaitEarlierStatements();
            cluster.take(expired, LeaseState.NO_TABLE, 0, 0, 0);
            for (final ClusterNode node : cluster.nodes()) {
                TrialCopy.removeLeftovers(node);
            }
        }
        out.println(unfinished.map(state -> "The nodes accept other DDL on " + state.table() + " again. Its definitions may differ between "
            + "them: run carillon check.").orElse("No node knows of an unfinished change."));
    }

    /** Returns the last line for the user. */
    private String run(final TableChange change) throws Refused, StepFailure, InterruptedException {
        final boolean resumes = takeLeases(change);
        cluster.awaitEarlierStatements();
        cluster.awaitAllSynced();
        for (final ClusterNode node : cluster.nodes()) {
            TrialCopy.removeLeftovers(node);
        }
        final ChangePlan plan = new ChangePlan(cluster.nodes(), change);
        if (!resumes) {
            plan.requireIndexesToDrop();
        }
        considerAbsentNodes(plan);
        final List<ClusterNode> pending = new ArrayList<>();
        for (final ClusterNode node : cluster.nodes()) {
            if (plan.hasTarget(node) && (!change.rebuilds() || cluster.lease(node).has(LeaseState.REBUILT))) {
                out.println(node.name() + ": has the change already");
            } else {
                pending.add(node);
            }
        }
        if (settings.isDryRun()) {
            describe(plan, pending);
            return "The statement can run node after node. Nothing was changed.";
        }
        try {
            carryOut(plan, pending);
        } catch (final Refused late) {
            throw new StepFailure(StepFailure.Kind.REJECTED, null, String.valueOf(late.getMessage()));
        } catch (final StepFailure | InterruptedException failure) {
            liftGuardIfUntouched(plan, failure);
            throw failure;
        }
        if (!isReplicated(plan)) {
            out.println("Replicas of the cluster do not get " + (isMariaDb ? "the row format" : "this change") + ": run the statement on "
                + "each of them.");
        }
        return change.table() + " is " + (change.changesDefinition() ? "changed" : "rebuilt") + " on "
            + cluster.nodes().stream().map(ClusterNode::name).collect(Collectors.joining(", ")) + ".";
    }

    /** Returns whether an earlier run has left this change unfinished. */
    private boolean takeLeases(final TableChange change) throws Refused, StepFailure, InterruptedException {
        final Map<ClusterNode, LeaseState> expired = cluster.awaitExpiry();
        final List<LeaseState> unfinished = expired.values().stream().filter(state -> state.has(LeaseState.UNFINISHED)).toList();
        for (final LeaseState state : unfinished) {
            if (state.change() != change.hash()) {
                throw new Refused("another change of " + state.table() + " was interrupted. Run that command again, or give it up with "
                    + "carillon alter --abandon");
            }
        }
        cluster.take(expired, change.table(), change.hash(), settings.isDryRun() ? 0 : LeaseState.GUARDS,
            LeaseState.UNFINISHED | LeaseState.REBUILT);
        return !unfinished.isEmpty();
    }

    /** Whether the statement at the end brings all that changes in the table to servers that the command does not reach. */
    private boolean isReplicated(final ChangePlan plan) {
        return !plan.changesTable() || (isMariaDb && !plan.changesRowFormat());
    }

    private void considerAbsentNodes(final ChangePlan plan) throws Refused, StepFailure {
        long listed = 0;
        for (final ClusterNode node : cluster.nodes()) {
            listed = Math.max(listed, node.listedNodes());
        }
        final long size = cluster.nodes().getFirst().clusterSize();
        if (listed <= size) {
            return;
        }
        final String absence = "wsrep_cluster_address names " + listed + " nodes, and the cluster has " + size + " now. ";
        if (!isReplicated(plan) && !settings.allowsAbsentNodes()) {
            throw new Refused(absence + "A node that returns by the log would keep the old definition or row format. Start it first; "
                + "or use --allow-absent-nodes, and run the command again when the node is back");
        }
        out.println(absence + (!isReplicated(plan) ? "Run the command again when an absent node is back."
            : plan.change().rebuilds() ? "An absent node is not rebuilt." : "An absent node makes the change when it returns."));
    }

    private void describe(final ChangePlan plan, final List<ClusterNode> pending) throws StepFailure, InterruptedException {
        while (!pending.isEmpty()) {
            final ClusterNode node = takeNext(pending);
            out.println(node.name() + ": would " + (drains() ? "be drained, and " : "") + "run " + plan.statementFor(node));
        }
        if (isMariaDb) {
            plan.change().replicatedForm().ifPresent(statement -> out.println("Then the cluster would replicate " + statement));
        }
    }

    private void carryOut(final ChangePlan plan, final List<ClusterNode> pending) throws Refused, StepFailure, InterruptedException {
        cluster.setOnAll(LeaseState.UNFINISHED, plan.changesTable());
        while (!pending.isEmpty()) {
            cluster.awaitAllSynced();
            new NodeChange(cluster, takeNext(pending), plan, out).run(drains());
        }
        cluster.awaitAllSynced();
        plan.requireExpectedDefinitions();
        if (!isReplicated(plan)) {
            noteForRestores(plan.change());
        }
        final Optional<String> replicated = plan.change().replicatedForm();
        if (isMariaDb && replicated.isPresent()) {
            replicate(replicated.get());
            cluster.awaitAllSynced();
            plan.requireExpectedDefinitions();
        }
        cluster.setOnAll(LeaseState.UNFINISHED | LeaseState.REBUILT, false);
    }

    /** The leases still guard the table, so the note comes before all DDL that relies on the change. */
    private void noteForRestores(final TableChange change) throws StepFailure {
        for (final ClusterNode node : cluster.nodes()) {
            if (cluster.lease(node).note(change)) {
                return;
            }
        }
        out.println("No node could note this change for restores, which needs this version of Carillon on all nodes. If the cluster has "
            + "a backup, run carillon backup now.");
    }

    /** Endpoints need MariaDB, and a MySQL node goes on serving while it is changed. */
    private boolean drains() {
        return isMariaDb && settings.drains();
    }

    /** The writer comes last, so that the clients of endpoints move only once. */
    private ClusterNode takeNext(final List<ClusterNode> pending) throws StepFailure, InterruptedException {
        return pending.remove(pending.size() > 1 && cluster.routing(pending.getFirst()).isWriter() ? 1 : 0);
    }

    private void replicate(final String statement) throws StepFailure {
        final ClusterNode node = cluster.nodes().getFirst();
        out.println("Replicating " + statement);
        final Server session = node.openSession();
        try {
            cluster.lease(node).admit(session);
            session.run(statement);
        } finally {
            session.disconnect();
        }
    }

    /** A change that has failed on its first node leaves nothing to finish. In doubt the table stays guarded. */
    private void liftGuardIfUntouched(final ChangePlan plan, final Exception cause) {
        try {
            if (plan.isUntouched()) {
                cluster.setOnAll(LeaseState.UNFINISHED, false);
            }
        } catch (final StepFailure | Refused unknown) {
            cause.addSuppressed(unknown);
        }
    }
}
