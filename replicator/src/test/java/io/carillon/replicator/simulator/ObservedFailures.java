// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.replicator.simulator;

import io.carillon.group.Check;
import java.util.Collection;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Set;
import java.util.TreeSet;

/** Checks that no failure of appliers costs an acknowledged commit, and that all servers that go on agree on each DDL statement. */
final class ObservedFailures {
    /** What must happen sometimes in a batch of runs with failing appliers. */
    enum Mark {
        APPLIED_AFTER_A_FAILURE, MINORITY_LEFT, MAJORITY_WENT_ON_LOGGING, DDL_DIFFERED, DDL_FAILED_ALIKE, OUTCOME_OF_ANOTHER_NODE
    }

    private final Collection<ServerHost> hosts;
    private final Set<Mark> marks = EnumSet.noneOf(Mark.class);
    private final NavigableSet<Long> acknowledged = new TreeSet<>();
    /** By seqno, whether the statement has failed on the servers that went on. */
    private final Map<Long, Boolean> outcomes = new HashMap<>();

    ObservedFailures(final Collection<ServerHost> hosts) {
        this.hosts = hosts;
    }

    void hit(final Mark mark) {
        marks.add(mark);
    }

    Set<Mark> marks() {
        return marks;
    }

    void acknowledged(final long seqno) {
        acknowledged.add(seqno);
    }

    /** A server has compared its outcome of the statement {@code seqno}, and goes on. */
    void wentOn(final long seqno, final boolean hasFailed) {
        Check.that(outcomes.computeIfAbsent(seqno, any -> hasFailed) == hasFailed, "all servers that go on have one outcome of DDL", seqno,
            hasFailed ? 1 : 0);
    }

    /** The sidecar of a server that has failed at {@code seqno} has left by itself. */
    void left(final long seqno) {
        hit(Mark.MINORITY_LEFT);
        Check.that(hosts.stream().anyMatch(host -> host.completed() >= seqno), "a sidecar logs until another server has the write set",
            seqno, 0);
    }

    /** The server of {@code host} is synced, and so serves clients. */
    void serves(final ServerHost host) {
        for (final long seqno : host.table().lacking()) {
            Check.that(!acknowledged.contains(seqno), "no acknowledged commit is lost (seqno, node)", seqno, host.number());
        }
    }

    /** The run is over, and all servers are synced. */
    void finished() {
        for (final ServerHost host : hosts) {
            serves(host);
            Check.that(acknowledged.isEmpty() || host.table().seqno() >= acknowledged.last(),
                "no acknowledged commit is lost (position, node)", host.table().seqno(), host.number());
        }
    }
}
