// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.replicator.simulator;

import io.carillon.group.Check;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Causal reads of one server's clients. */
final class ServerReads {
    /** The highest seqnos of which any client had been told when a read began: of all write sets, and of long DDL that took effect. */
    private record Asked(long acknowledged, long ddl) {
    }

    /** A read that the sidecar has answered with {@code seqno}. */
    private record Waiting(long seqno, long ddl) {
    }

    private final SimulatedServer server;
    private final SimulatedNodes nodes;
    private final ReferenceOrder order;
    private final NodeMarks marks;
    /** By call. */
    private final Map<Long, Asked> reads = new LinkedHashMap<>();
    private final List<Waiting> waiting = new ArrayList<>();

    ServerReads(final SimulatedServer server, final ServerHost host) {
        this.server = server;
        nodes = host.nodes();
        order = host.nodes().order();
        marks = host.nodes().marks();
    }

    /** A client wants to read what every client was told of so far. */
    void read() {
        if (server.isOpen()) {
            final long call = server.clients().newCall();
            reads.put(call, new Asked(order.acknowledged(), nodes.answeredDdl()));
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
        if (seqno >= 0 && nodes.ddl().happens()) {
            waiting.add(new Waiting(seqno, asked.ddl));
            goOn();
        }
    }

    /** Runs the reads for which the server is far enough. */
    void goOn() {
        waiting.removeIf(read -> {
            final boolean runs = server.ddl().letsRead(read.seqno);
            if (runs && read.ddl > 0) {
                final long seen = server.table().version(order.at(read.ddl).rows()[0]);
                Check.that(seen >= read.ddl, "a causal read sees the DDL whose client had its answer before", seen, read.ddl);
            }
            return runs;
        });
    }

    /** Tells whether a read waits for the server's appliers or for DDL. */
    boolean isWaiting() {
        return !waiting.isEmpty();
    }
}
