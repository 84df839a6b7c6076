// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.replicator.simulator;

import io.carillon.group.Check;
import io.carillon.group.simulator.NodeProcess;
import io.carillon.replicator.simulator.ObservedOneServer.Mark;
import io.carillon.wsrep.Seqno;
import io.carillon.wsrep.SharedPositions;

/** A server's lease for reads: a model of the provider's {@code read_lease.c}. */
final class ServerLease {
    private static final long RENEWAL_NS = 18_000_000;
    /** Leases assume steady clocks. One that was given before a clock jumped ahead has ended after this time. */
    private static final long LONGEST_NS = 100_000_000;

    private final SimulatedServer server;
    private final NodeProcess process;
    private final SimulatedNodes nodes;
    private final ServerFeed feed;
    private final SharedPositions shared;
    private long reader;
    private long nextRenewalNs;

    ServerLease(final SimulatedServer server, final NodeProcess process, final ServerHost host, final ServerFeed feed) {
        this.server = server;
        this.process = process;
        this.feed = feed;
        nodes = host.nodes();
        shared = host.shared();
        connected();
    }

    /** A provider may be slow to notice that its sidecar has died. So this one trusts the former lease until it has the next sidecar. */
    void connected() {
        reader = nodes.newReader();
    }

    void renew() {
        if (nodes.oneServer().happens() && process.local() >= nextRenewalNs) {
            nextRenewalNs = process.local() + RENEWAL_NS;
            server.replicator().lease(reader, process.local());
        }
    }

    /** The seqno that a read would wait for if it began now, which must be enough; -1 if it would ask the group. */
    long judge() {
        final long needed = feed.isPrimary() && !server.ddl().isOpen() ? shared.leased(reader, process.local()) : Seqno.UNDEFINED;
        if (needed < 0 || server.outcomes().hasStopped() || process.sinceClockJump() < LONGEST_NS) {
            return Seqno.UNDEFINED;
        }
        final ObservedOneServer observed = nodes.observedOneServer();
        final long sees = Math.max(needed, server.table().seqno());
        final long acknowledged = nodes.order().acknowledged();
        if (sees < Math.max(acknowledged, observed.shown())) {
            process.tell("stale-lease", needed, server.table().seqno());
        }
        Check.that(sees >= acknowledged, "a read under a lease sees what was acknowledged before", sees, acknowledged);
        Check.that(sees >= observed.shown(), "a read under a lease sees what another read has shown before", sees, observed.shown());
        if (server.table().seqno() < acknowledged) {
            observed.marks().add(Mark.LEASE_MAKES_READ_WAIT);
        }
        if (server.replicator() == null) {
            observed.marks().add(Mark.LEASE_OUTLIVED_SIDECAR);
        }
        return needed;
    }
}
