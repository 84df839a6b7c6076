// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.replicator.simulator;

import io.carillon.group.Check;
import io.carillon.group.MemberId;
import io.carillon.replicator.members.Votes;
import io.carillon.replicator.message.Control;
import io.carillon.replicator.message.OrderedControls;
import java.util.Collection;
import java.util.HashSet;
import java.util.Set;

/** Checks the votes in the stable order: a node votes only on what has ended there. */
final class ObservedVotes {
    private final Collection<ServerHost> hosts;
    private final OrderedControls controls = new OrderedControls();
    private final Set<Long> failed = new HashSet<>();

    ObservedVotes(final Collection<ServerHost> hosts) {
        this.hosts = hosts;
    }

    /** Some server has reported an error for {@code seqno}. */
    void failed(final long seqno) {
        failed.add(seqno);
    }

    /** The next stable CONTROL entry. */
    void stable(final MemberId origin, final byte[] payload, final ReferenceOrder order) {
        final Control.RoundVote vote = controls.vote(payload);
        if (vote == null || vote.result() == Votes.ABSTAINS || !order.at(vote.seqno()).isolated()) {
            return;
        }
        for (final ServerHost host : hosts) {
            Check.that(!host.is(origin) || host.completed() >= vote.seqno(), "a node votes on DDL only after it has ended there",
                vote.seqno(), host.completed());
        }
    }

    /** Tells whether {@code reason} says that a node has lost a vote in which some node reported an error. */
    boolean explain(final String reason) {
        return reason.startsWith("Inconsistent by consensus") && failed.stream().anyMatch(seqno -> reason.contains(":" + seqno + ":"));
    }
}
