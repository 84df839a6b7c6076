// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.group.node;

import io.carillon.group.RingView;
import io.carillon.group.message.Configuration;
import io.carillon.group.transport.EngineScheduler;
import io.carillon.group.transport.LinkStatus;
import io.carillon.wsrep.text.Supervisor;
import java.util.List;
import java.util.StringJoiner;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Says why a node that joins has no primary view yet: mostly its operator's first mistake.
 *
 * <p><b>Threading:</b> the engine's thread.
 */
final class PrimaryWait {
    private static final Logger LOG = LoggerFactory.getLogger(PrimaryWait.class);
    private static final long SAID_AFTER_S = 10;
    private static final String NO_MAJORITY = "the connected members are no majority";
    private static final String IF_GONE = ". Only if they are gone for good, run 'carillon bootstrap --force' while this node waits";

    private final GroupNode node;
    private Future<?> said;

    PrimaryWait(final GroupNode node) {
        this.node = node;
    }

    /** The node looks for its group from now on, until {@link #end}: says once what is in the way. */
    void begin(final EngineScheduler loop) {
        said = loop.schedule(() -> {
            // Within a primary ring its view is on its way, behind what this node's log lacks.
            if (!isPrimary(node.view()) && node.startSeqno() < 0) {
                LOG.warn("Still no primary view after {} s: {}", SAID_AFTER_S, why());
            }
        }, TimeUnit.SECONDS.toNanos(SAID_AFTER_S));
    }

    /** Lets go of the node: a server that fails to start again and again would have one wait for each time. */
    void end() {
        if (said != null) {
            said.cancel(false);
            said = null;
        }
    }

    private static boolean isPrimary(final RingView view) {
        return view != null && view.primary();
    }

    /** Each address without a link, with what the last try failed of; who is linked; and who has to be there, or what to do first. */
    String why() {
        final List<String> unlinked = node.mesh() == null ? List.of() : node.mesh().unlinked();
        final List<String> linked = node.links().stream().filter(link -> link.state() == LinkStatus.State.UP).map(LinkStatus::node)
            .distinct().toList();
        final List<String> missing = node.missingVoters();
        final StringJoiner said = new StringJoiner("; ");
        unlinked.forEach(address -> said.add("no link to " + address));
        if (!linked.isEmpty()) {
            said.add("connected to " + String.join(", ", linked));
        }
        final String waitsFor = node.waitsFor();
        if (waitsFor != null) {
            said.add(waitsFor);
        } else if (!missing.isEmpty()) {
            said.add("waiting for voting members " + String.join(", ", missing) + " (not connected): start them" + IF_GONE);
        } else if (!wasEverInGroup() && (linked.isEmpty() || isInViewWith(linked.size()))) {
            said.add((unlinked.isEmpty() ? "no connected node was ever in a group: begin one"
                : "if this group is new, begin it") + " with " + Supervisor.ofProcess().newCluster() + ", on the node that has the data");
        } else if (wasEverInGroup() && node.startSeqno() < 0) {
            said.add(NO_MAJORITY + ": start the other members" + IF_GONE);
        }
        return said.length() > 0 ? said.toString() : NO_MAJORITY;
    }

    /** Whoever is linked and has not said yet what it knows may be in a group: nobody is to begin another one beside that. */
    private boolean isInViewWith(final int others) {
        return node.view() != null && node.view().members().size() > others;
    }

    /** This node, or one that is linked. */
    private boolean wasEverInGroup() {
        final RingView view = node.view();
        return node.log().endIndex() > 0 || view != null && !view.group().equals(Configuration.NO_GROUP);
    }
}
