// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.check.snapshot;

import io.carillon.sql.Nodes;
import io.carillon.sql.Server;
import io.carillon.sql.StepFailure;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/** For nodes that cannot hold their commits: reads, and then proves that the cluster has committed nothing meanwhile. */
final class QuietMeeting implements Meeting {
    private final Nodes nodes;
    private final String whyNoHold;

    QuietMeeting(final Nodes nodes, final String whyNoHold) {
        this.nodes = nodes;
        this.whyNoHold = whyNoHold;
    }

    @Override
    public <T> Readings<T> read(final Nodes.Read<T> read) throws StepFailure, InterruptedException {
        final Set<Long> seqnos = new HashSet<>(nodes.read(node -> Meeting.lastCommitted(node.status())).values());
        final Map<Server, T> values = nodes.read(read);
        // A commit can be visible before wsrep_last_committed counts it, so each node first finishes all that is under way.
        seqnos.addAll(nodes.read(node -> {
            node.catchUpBesideTransaction();
            return Meeting.lastCommitted(node.status());
        }).values());
        if (seqnos.size() > 1) {
            throw new StepFailure(StepFailure.Kind.NO_COMMON_SEQNO, null, "the cluster was never without commits for a moment, and "
                + whyNoHold);
        }
        return new Readings<>(seqnos.iterator().next(), values);
    }
}
