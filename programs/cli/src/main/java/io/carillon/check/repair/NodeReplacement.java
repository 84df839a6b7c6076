// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.check.repair;

import io.carillon.check.report.Findings;
import io.carillon.sql.Nodes;
import io.carillon.sql.Server;
import io.carillon.sql.StepFailure;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/** Has one node leave the cluster, and waits until it is back with the snapshot of certain donors. */
final class NodeReplacement {
    private static final Duration POLL_PERIOD = Duration.ofSeconds(2);
    /** The provider gets the donors' names within a statement, and with commas between them. */
    private static final Pattern PLAIN_NAME = Pattern.compile("[\\w.:-]+");

    private final Repair.Operator operator;
    private final Repair.Connector connector;
    private final Duration patience;

    NodeReplacement(final Repair.Operator operator, final Repair.Connector connector, final Duration patience) {
        this.operator = operator;
        this.connector = connector;
        this.patience = patience;
    }

    /** Why the node cannot be spared, or its donors cannot be named; empty if it can get its snapshot. */
    static Optional<String> obstacle(final Nodes nodes, final Server node, final List<String> donors) throws StepFailure {
        for (final Server other : nodes.all()) {
            other.reset();
            if (donors.contains(other.name()) && !PLAIN_NAME.matcher(other.name()).matches()) {
                return Optional.of("the donor " + other.name() + " has no name of its own that wsrep_sst_donor could hold");
            }
            final int voters = Integer.parseInt(other.providerOption("carillon.min_voters").orElse("1"));
            if (Integer.parseInt(other.status().getOrDefault("wsrep_cluster_size", "0")) <= voters) {
                return Optional.of("writes would stop without " + node.name() + ", since carillon.min_voters is " + voters);
            }
        }
        return Optional.empty();
    }

    /** Closes {@code nodes}, and returns new sessions on all of them. */
    Nodes run(final Nodes nodes, final Server node, final List<String> donors) throws StepFailure, InterruptedException {
        final int count = nodes.all().size();
        node.reset();
        try {
            node.tellProvider("snapshot " + String.join(",", donors));
        } catch (final StepFailure failure) {
            if (isStillMember(node)) { // a node that leaves may close its connections before it answers
                throw failure;
            }
        }
        nodes.close();
        operator.restart(node.name(), node.isMariaDb());
        final long beganNs = System.nanoTime();
        while (true) {
            Thread.sleep(POLL_PERIOD);
            String trouble = "it is not synced";
            try {
                final Nodes again = connector.connect(new Findings());
                if (again.all().size() >= count && again.all().stream().noneMatch(other -> other.identity().equals(node.identity()))) {
                    return again;
                }
                again.close();
            } catch (final StepFailure failure) {
                trouble = String.valueOf(failure.getMessage());
            }
            if (System.nanoTime() - beganNs > patience.toNanos()) {
                throw new StepFailure(node.name() + " is not back after " + patience.toSeconds() + " s (" + trouble + "). It takes its "
                    + "snapshot when its server is restarted. Run the repair again after that");
            }
        }
    }

    private static boolean isStillMember(final Server node) {
        try {
            node.reset();
            return true;
        } catch (final StepFailure gone) {
            return false;
        }
    }
}
