// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.group.node;

import io.carillon.group.MemberId;
import io.carillon.group.transport.LimitedLog;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Members of other groups, beside which this one goes on. Two groups for a moment are how an operator begins anew;
 * two that stay are a mistake, and only these are warned of.
 *
 * <p><b>Threading:</b> the loop's thread.
 */
final class OtherGroups {
    static final long MISTAKE_NS = 60_000_000_000L;
    /** Nodes call an address that refuses them at least every five seconds. */
    private static final long RECENT_NS = 15_000_000_000L;
    private static final Logger LOG = LoggerFactory.getLogger(OtherGroups.class);

    private record Other(MemberId member, String node, UUID group, long warnAtNs) {
    }

    private final List<Other> others = new ArrayList<>();
    private final LimitedLog strangers = new LimitedLog(LOG);
    private String latestNode = "";
    private long latestNs;

    /** The node that was met last, if that was lately; else empty. */
    String recentNode(final long nowNs) {
        return nowNs - latestNs < RECENT_NS ? latestNode : "";
    }

    void onMet(final long nowNs, final MemberId member, final String node, final UUID group) {
        latestNode = node;
        latestNs = nowNs;
        if (others.stream().noneMatch(other -> other.member.equals(member))) {
            others.add(new Other(member, node, group, nowNs + MISTAKE_NS));
            LOG.info("{} is in another group, {}: both groups continue separately", node, group);
        }
    }

    /** A node of another cluster, which has the name of this cluster, is refused. */
    void onStranger(final long nowNs, final MemberId member, final String node, final UUID group) {
        latestNode = node;
        latestNs = nowNs;
        strangers.say(nowNs, true, member.toString(), () -> node + " belongs to another cluster of the same name (group " + group
            + "), and is refused. Correct wsrep_cluster_address, or give one cluster another wsrep_cluster_name. To move a node into a"
            + " cluster, list only that cluster's nodes in its wsrep_cluster_address, and empty its data directory and its state"
            + " directory");
    }

    /** When {@link #onTimer} is to be called; {@code Long.MAX_VALUE} for never. */
    long nextDeadlineNs() {
        return others.isEmpty() ? Long.MAX_VALUE : others.get(0).warnAtNs;
    }

    /**
     * Warns of those that are still {@code apart}, and returns how many. Once it has, only another contact with the same member
     * brings the next warning.
     */
    int onTimer(final long nowNs, final Predicate<MemberId> apart) {
        int warned = 0;
        while (!others.isEmpty() && nowNs >= others.get(0).warnAtNs) {
            final Other other = others.remove(0);
            if (apart.test(other.member)) {
                warned++;
                LOG.warn("{} is still in another group, {}: clients write to both, and neither gets the other's changes. Decide which"
                    + " data to keep, and run 'carillon discard-data' on each node of the group whose data you give up",
                    other.node, other.group);
            }
        }
        return warned;
    }
}
