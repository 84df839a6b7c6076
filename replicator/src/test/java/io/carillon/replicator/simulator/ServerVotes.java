// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.replicator.simulator;

import java.util.ArrayDeque;

/** A server's votes on DDL statements that have failed there. */
final class ServerVotes {
    private static final long ERROR = 0x77;
    private static final int KEPT_MAX = 4;

    private final SimulatedServer server;
    private final ArrayDeque<Long> failed = new ArrayDeque<>();

    ServerVotes(final SimulatedServer server) {
        this.server = server;
    }

    void failed(final long seqno) {
        if (failed.size() == KEPT_MAX) {
            failed.poll();
        }
        failed.add(seqno);
        cast(seqno);
    }

    /** A primary view has come, and the sidecar may be a new one. */
    void castAgain() {
        failed.forEach(this::cast);
    }

    /** A snapshot replaces the data that the votes were about. */
    void forget() {
        failed.clear();
    }

    private void cast(final long seqno) {
        if (server.replicator() != null) {
            server.replicator().vote(seqno, ERROR, "duplicate key");
        }
    }
}
