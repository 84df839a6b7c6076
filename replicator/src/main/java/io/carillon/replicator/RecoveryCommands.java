// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.replicator;

import io.carillon.group.RingMember;
import io.carillon.group.RingView;
import io.carillon.group.Stranger;
import io.carillon.group.message.Configuration;
import io.carillon.replicator.members.DataAtStart;
import io.carillon.replicator.members.MemberInfo;
import io.carillon.replicator.members.MemberState;
import io.carillon.wsrep.NodePhase;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.UUID;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The commands by which an operator says which data counts: {@code carillon bootstrap} and {@code carillon discard-data}.
 *
 * <p><b>Threading:</b> the engine's thread.
 */
public final class RecoveryCommands {
    private static final Logger LOG = LoggerFactory.getLogger(RecoveryCommands.class);

    private final ReplicatorContext node;
    private final Membership membership;

    RecoveryCommands(final ReplicatorContext node, final Membership membership) {
        this.node = node;
        this.membership = membership;
    }

    /** Makes the connected nodes primary. If none of them has a log, a cluster begins from this node's data. No effect when primary. */
    public void bootstrap() throws CommandRefusedException {
        requireConnected();
        final RingView view = node.group.view();
        if (view == null) {
            throw new CommandRefusedException("this node has not finished looking for the other nodes: repeat the command");
        }
        if (view.primary() || node.group.startSeqno() >= 0) {
            return;
        }
        if (view.group().equals(Configuration.NO_GROUP)) {
            beginCluster(view);
        } else {
            requireData(view);
            node.group.bootstrap();
        }
    }

    /** Tells whether the node's server has failed at a write set, and the node waits for others to apply that, or for an operator. */
    public boolean isLogging() {
        return node.lifecycle.is(NodePhase.LOGGING);
    }

    /** Has a new history begin from the data of a node that {@link #isLogging}, at its server's next start. Says what happens next. */
    public String keepData(final boolean isForced) throws CommandRefusedException {
        final long seqno = Objects.requireNonNull(node.failures.own()).seqno();
        // A sidecar that stays without its server would keep the former history going, and its server would later continue there.
        final List<String> running = node.state.members().stream()
            .filter(member -> node.lifecycle.primary && !member.id().equals(node.self()))
            .map(member -> MemberInfo.printable(member.name())).toList();
        if (!running.isEmpty()) {
            throw new CommandRefusedException("this node's server has failed at write set " + seqno + ". To continue from its data, and to"
                + " give up all commits from that one on, first stop the servers of " + String.join(", ", running) + ", and their"
                + " sidecars if those run as services or arbitrators. To keep these commits, restart this node's server instead");
        }
        if (!isForced) {
            throw new CommandRefusedException("this node's data lacks write set " + seqno + " and all later ones. To keep them, start a"
                + " node that has them, and restart this node's server. To give them up, use --force");
        }
        node.saved.corrupt(); // A position would lead the next start back into the former history.
        node.data.keepUpTo(OptionalLong.of(seqno - 1));
        LOG.info("An operator has chosen this node's data, which lacks write set {}, for a new history", seqno);
        return "A new history begins from this node's data when you restart its server. The node then saves the write sets from " + seqno
            + " on, and reports their loss. Start the other servers afterwards: they take snapshots.";
    }

    /** A primary view without data could serve nobody, and would make the nodes with data that come later give up their history. */
    private static void requireData(final RingView view) throws CommandRefusedException {
        if (view.members().stream().noneMatch(RecoveryCommands::mayHaveData)) {
            throw new CommandRefusedException(DataWait.NO_DATA);
        }
    }

    private static boolean mayHaveData(final RingMember member) {
        final MemberState state = MemberState.of(member);
        final DataAtStart data = MemberInfo.of(member).data();
        return state.hasData() || data.hasPosition() || (data.equals(DataAtStart.UNSAID) && state.isEntering());
    }

    private void beginCluster(final RingView view) throws CommandRefusedException {
        if (!membership.isStarting()) {
            throw new CommandRefusedException("this node has no log, and its server runs: restart the server, and repeat the command");
        }
        final DataAtStart own = node.data.atStart();
        final MemberInfo best = view.members().stream().filter(member -> !member.id().equals(node.self())).map(MemberInfo::of)
            .filter(member -> member.data().isMoreThan(own)).max(Comparator.comparingLong(member -> member.data().code())).orElse(null);
        if (best != null) {
            final String name = MemberInfo.printable(best.name());
            throw new CommandRefusedException("this node has " + node.data.text() + ", but " + name + " has "
                + (best.data().hasPosition() ? "data at seqno " + best.data().code() : "databases") + ". Run 'carillon bootstrap --force'"
                + " on " + name + ". To begin without its data, stop that node first");
        }
        node.data.keep();
        LOG.info("An operator begins a cluster on this node, which has {}", node.data.text());
        membership.joinAgain(true);
    }

    /**
     * Gives this node's data up for a snapshot of another cluster, and says what happens next.
     *
     * @param named the UUID of that cluster; empty if there is only one.
     */
    public String discardData(final String named) throws CommandRefusedException {
        requireConnected();
        final List<Stranger> others = node.group.strangers();
        if (others.isEmpty()) {
            throw new CommandRefusedException("no node of another cluster answers at the addresses in wsrep_cluster_address, so this node"
                + " keeps its data. If such a node has just started, repeat the command in ten seconds");
        }
        final List<UUID> meant = others.stream().map(Stranger::group).distinct()
            .filter(group -> named.isEmpty() || group.toString().equalsIgnoreCase(named)).toList();
        if (meant.size() != 1) {
            throw new CommandRefusedException(DataWait.describe(others) + ". Name the cluster that this node is to join: carillon"
                + " discard-data CLUSTER");
        }
        if (others.stream().noneMatch(other -> other.group().equals(meant.getFirst()) && other.isPrimary())) {
            throw new CommandRefusedException("cluster " + meant.getFirst() + " is not primary, and could give no snapshot. Start its other"
                + " nodes or run 'carillon bootstrap --force' on one of them, and repeat this command ten seconds later");
        }
        final String decision = "This node has " + node.data.text() + ". A snapshot of cluster " + meant.getFirst() + " replaces that data";
        node.data.discardFor(meant.getFirst());
        LOG.info("An operator has run 'carillon discard-data'. {}", decision);
        if (membership.isStarting()) {
            membership.joinAgain(false);
            return decision + ".";
        }
        node.takeover.end();
        node.stop("an operator has given up this node's data for a snapshot of cluster " + meant.getFirst());
        return decision + " at the next start. The node has left its cluster: restart its server, without --wsrep-new-cluster.";
    }

    private void requireConnected() throws CommandRefusedException {
        if (node.application == null || node.lifecycle.isDeparting()) {
            throw new CommandRefusedException("this node is in no group, and does not look for one: restart its server");
        }
    }
}
