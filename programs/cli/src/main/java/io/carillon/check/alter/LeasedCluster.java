// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.check.alter;

import io.carillon.check.rows.TableName;
import io.carillon.sql.Server;
import io.carillon.sql.StepFailure;
import io.carillon.sql.StepFailure.Kind;
import java.io.PrintStream;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ThreadLocalRandom;

/** All nodes of the cluster, the command's leases on them, and the waits for their states. */
final class LeasedCluster implements AutoCloseable {
    static final Duration POLL_PERIOD = Duration.ofMillis(100);
    private static final Duration SILENT_WAIT = Duration.ofSeconds(3);

    /** What the command waits for. */
    interface Obstacle {
        /** Why the command cannot go on yet; empty if it can. */
        Optional<String> find() throws StepFailure, InterruptedException;
    }

    private final Map<ClusterNode, NodeLease> leases = new LinkedHashMap<>();
    private final Duration timeout;
    private final Cancellation cancellation;
    private final PrintStream out;

    LeasedCluster(final List<Server> servers, final Duration timeout, final Cancellation cancellation, final PrintStream out)
        throws Refused, StepFailure {
        this.timeout = timeout;
        this.cancellation = cancellation;
        this.out = out;
        final long id = ThreadLocalRandom.current().nextLong(1, Long.MAX_VALUE);
        for (final Server server : servers.stream().sorted(Comparator.comparing(Server::name)).toList()) {
            final ClusterNode node = new ClusterNode(server);
            leases.put(node, new NodeLease(node, id));
        }
        final long members = nodes().getFirst().serversInView();
        if (members != servers.size()) {
            throw new Refused("the cluster has " + members + " nodes, and " + servers.size() + " were reached. Name all nodes after the "
                + "statement, or set wsrep_node_incoming_address on each");
        }
    }

    List<ClusterNode> nodes() {
        return List.copyOf(leases.keySet());
    }

    NodeLease lease(final ClusterNode node) {
        return Objects.requireNonNull(leases.get(node));
    }

    void requireNotCancelled() throws InterruptedException {
        cancellation.pause(Duration.ZERO);
    }

    /** The leases of earlier commands, once they have expired. A lease that is renewed meanwhile belongs to a command that still runs. */
    Map<ClusterNode, LeaseState> awaitExpiry() throws Refused, StepFailure, InterruptedException {
        final Map<ClusterNode, LeaseState> expired = new LinkedHashMap<>();
        for (final ClusterNode node : nodes()) {
            LeaseState state = lease(node).read();
            while (state.leftMs() > 0) {
                cancellation.pause(POLL_PERIOD);
                final LeaseState later = lease(node).read();
                if (later.leftMs() > state.leftMs()) {
                    throw new Refused("another carillon alter is running, for " + later.table() + ". Wait until it has ended");
                }
                state = later;
            }
            expired.put(node, state);
        }
        return expired;
    }

    /**
     * Takes all leases with {@code flags}, and with those of {@code inherited} that an earlier run of the same change has left. All
     * commands go through the nodes in one order, so of two that begin together one gets all leases.
     */
    void take(final Map<ClusterNode, LeaseState> expired, final TableName table, final long change, final int flags, final int inherited)
        throws Refused, StepFailure {
        for (final Map.Entry<ClusterNode, LeaseState> each : expired.entrySet()) {
            final LeaseState former = each.getValue();
            lease(each.getKey()).take(former, table, change, flags | (former.change() == change ? former.flags() & inherited : 0));
        }
    }

    void setOnAll(final int flag, final boolean on) throws StepFailure {
        for (final NodeLease lease : leases.values()) {
            lease.set(flag, on);
        }
    }

    /** A server goes on with the statement of a command that was killed. */
    void awaitEarlierStatements() throws StepFailure, InterruptedException {
        for (final ClusterNode node : nodes()) {
            if (node.runningStatement().isPresent()) {
                out.println(node.name() + ": waiting for the statement of an earlier run");
                awaitEndOfStatement(node);
                awaitCaughtUp(node);
            }
        }
    }

    void awaitEndOfStatement(final ClusterNode node) throws StepFailure, InterruptedException {
        while (node.runningStatement().isPresent()) {
            cancellation.pause(POLL_PERIOD);
        }
    }

    /** Waits for as long as the node makes progress, since it may have hours of write sets to apply. */
    void awaitCaughtUp(final ClusterNode node) throws StepFailure, InterruptedException {
        while (!node.isSynced()) {
            final String position = node.lastCommitted();
            await(() -> node.isSynced() || !node.lastCommitted().equals(position) ? Optional.empty()
                : Optional.of(node.name() + " is " + node.state() + ", and applies nothing"));
            cancellation.pause(POLL_PERIOD);
        }
        node.server().catchUp();
    }

    /** Waits until every node is synced, has applied all earlier DDL, and has room for its log. Fails if the members have changed. */
    void awaitAllSynced() throws StepFailure, InterruptedException {
        for (final ClusterNode node : nodes()) {
            requireNotCancelled();
            lease(node).requireHeld();
            if (node.serversInView() != leases.size()) {
                throw new StepFailure(Kind.DISTURBED, null, "a node has joined or left the cluster");
            }
            await(() -> node.isSynced() ? Optional.empty() : Optional.of(node.name() + " is " + node.state() + ", not Synced"));
            await(() -> routing(node).isLogFull() ? Optional.of("the disk of " + node.name() + "'s log is almost full") : Optional.empty());
            node.server().catchUp();
            await(() -> node.runsLongDdl() ? Optional.of(node.name() + " still runs a long DDL statement") : Optional.empty());
        }
    }

    /** Waits for the sidecar's answer. */
    ClusterNode.Routing routing(final ClusterNode node) throws StepFailure, InterruptedException {
        final long beganNs = System.nanoTime();
        for (Optional<ClusterNode.Routing> routing = node.routing();; routing = node.routing()) {
            if (routing.isPresent()) {
                return routing.get();
            }
            lease(node).requireHeld();
            if (System.nanoTime() - beganNs > timeout.toNanos()) {
                if (!node.isSynced()) {
                    throw new StepFailure(Kind.DISTURBED, node.server(), "the sidecar does not answer, and the node is " + node.state());
                }
                throw new StepFailure(Kind.DISTURBED, node.server(), "the sidecar does not know of the lease. It may be of an earlier "
                    + "version: run carillon restart there");
            }
            cancellation.pause(POLL_PERIOD);
        }
    }

    /** Waits until the obstacle is gone, and fails with it after the timeout. A wait that is not short is announced. */
    void await(final Obstacle obstacle) throws StepFailure, InterruptedException {
        final long beganNs = System.nanoTime();
        boolean isAnnounced = false;
        for (Optional<String> reason = obstacle.find(); reason.isPresent(); reason = obstacle.find()) {
            final long waitedNs = System.nanoTime() - beganNs;
            if (waitedNs > timeout.toNanos()) {
                throw new StepFailure(Kind.DISTURBED, null, "after " + timeout.toSeconds() + " s, " + reason.get());
            }
            if (!isAnnounced && waitedNs > SILENT_WAIT.toNanos()) {
                isAnnounced = true;
                out.println("Waiting: " + reason.get());
            }
            cancellation.pause(POLL_PERIOD);
        }
    }

    /** Releases all leases. That of a node which cannot be reached expires by itself. */
    @Override
    public void close() throws StepFailure {
        final List<StepFailure> failures = new ArrayList<>();
        leases.forEach((node, lease) -> {
            try {
                lease.release();
            } catch (final StepFailure failure) {
                failures.add(failure);
            }
            node.server().disconnect();
        });
        if (!failures.isEmpty()) {
            throw failures.getFirst();
        }
    }
}
