// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.replicator.simulator;

import io.carillon.group.Check;
import io.carillon.group.simulator.NodeProcess;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Fresh reads of one server's clients, under its lease or after a barrier. */
final class ServerReads {
    /** Holders of leases allow for another node's read during a second after its request. A later read is not held against them. */
    private static final long SHOWS_NS = 500_000_000;
    /** Then the provider asks the group, since what is in the log under a lease may never become stable. */
    private static final long LEASE_PATIENCE_NS = 200_000_000;

    /** The highest seqnos of which any client had been told when a read began: of all write sets, and of long DDL that took effect. */
    private record Asked(long acknowledged, long ddl, long atNs) {
    }

    /** A read that the sidecar or the lease has answered with {@code seqno}. */
    private record Waiting(long seqno, Asked asked) {
    }

    private final SimulatedServer server;
    private final NodeProcess process;
    private final ServerHost host;
    private final ServerLease lease;
    private final SimulatedNodes nodes;
    private final ReferenceOrder order;
    private final NodeMarks marks;
    /** By call. */
    private final Map<Long, Asked> reads = new LinkedHashMap<>();
    private final List<Waiting> waiting = new ArrayList<>();
    private final List<Waiting> leased = new ArrayList<>();

    ServerReads(final SimulatedServer server, final NodeProcess process, final ServerHost host, final ServerLease lease) {
        this.server = server;
        this.process = process;
        this.host = host;
        this.lease = lease;
        nodes = host.nodes();
        order = host.nodes().order();
        marks = host.nodes().marks();
        if (nodes.oneServer().happens()) {
            server.later(nodes.oneServer().nextReadNs(), this::readAgain);
        }
    }

    private void readAgain() {
        read();
        if (!host.isHealed()) {
            server.later(nodes.oneServer().nextReadNs() * (server.isOpen() ? 1 : 10), this::readAgain);
        }
    }

    /** A client wants to read what every client was told of so far. */
    void read() {
        if (!server.isOpen()) {
            return;
        }
        final Asked asked = new Asked(order.acknowledged(), nodes.answeredDdl(), process.local());
        final long needed = lease.judge();
        lease.renew();
        if (needed >= 0) {
            leased.add(new Waiting(needed, asked));
            goOn();
        } else {
            final long call = server.clients().newCall();
            reads.put(call, asked);
            server.replicator().syncPoint(call);
        }
    }

    /** There is another sidecar, which has heard of no read. */
    void askAgain() {
        for (final long call : List.copyOf(reads.keySet())) {
            server.replicator().syncPoint(call);
        }
    }

    void answered(final long call, final long seqno) {
        final Asked asked = reads.remove(call);
        Check.that(asked != null, "a read is answered once", call, seqno);
        marks.hit(seqno < 0 ? NodeMark.READ_REFUSED : NodeMark.READ_ANSWERED);
        Check.that(seqno < 0 || seqno >= asked.acknowledged, "a read sees what was acknowledged before it was asked for", seqno,
            asked.acknowledged);
        if (seqno >= 0 && (nodes.ddl().happens() || nodes.oneServer().happens())) {
            waiting.add(new Waiting(seqno, asked));
            goOn();
        }
    }

    /** Runs the reads for which the server is far enough. */
    void goOn() {
        waiting.removeIf(read -> {
            final boolean runs = server.ddl().letsRead(read.seqno);
            if (runs) {
                run(read.asked);
            }
            return runs;
        });
        leased.removeIf(read -> server.ddl().isOpen() || process.local() - read.asked.atNs > LEASE_PATIENCE_NS);
        leased.removeIf(read -> {
            final boolean runs = server.table().seqno() >= read.seqno;
            if (runs) {
                nodes.observedOneServer().marks().add(ObservedOneServer.Mark.READ_UNDER_LEASE);
                run(read.asked);
            }
            return runs;
        });
    }

    private void run(final Asked asked) {
        if (asked.ddl > 0) {
            final long seen = server.table().version(order.at(asked.ddl).rows()[0]);
            Check.that(seen >= asked.ddl, "a causal read sees the DDL whose client had its answer before", seen, asked.ddl);
        }
        if (process.local() - asked.atNs < SHOWS_NS && process.sinceClockJump() > SHOWS_NS) {
            nodes.observedOneServer().shown(order.latestCommit(server.ddl().complete()));
        }
    }

    /** Tells whether a read waits for the server's appliers or for DDL. */
    boolean isWaiting() {
        return !waiting.isEmpty();
    }
}
