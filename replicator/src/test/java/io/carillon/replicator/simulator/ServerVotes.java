// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.replicator.simulator;

import java.util.ArrayDeque;

/** A server's votes on the DDL statements that have failed there, as beside release 1.0.0. */
final class ServerVotes {
    /** As many as the provider keeps. */
    private static final int KEPT_MAX = 16;

    private record Failure(long seqno, String error) {
    }

    private final SimulatedServer server;
    private final ServerHost host;
    private final ArrayDeque<Failure> failed = new ArrayDeque<>();

    ServerVotes(final SimulatedServer server, final ServerHost host) {
        this.server = server;
        this.host = host;
    }

    void failed(final long seqno, final String error) {
        if (failed.size() == KEPT_MAX) {
            failed.poll();
        }
        failed.add(new Failure(seqno, error));
        host.nodes().votes().failed(seqno);
        host.tell("fails", seqno);
        cast(failed.getLast());
    }

    /** A primary view has come, and the sidecar may be a new one. */
    void castAgain() {
        // The provider forgets a vote after 1,024 write sets, long before a real log does. The logs of a simulation are far shorter.
        if (server.replicator() != null) {
            failed.removeIf(failure -> !host.hasLogged(failure.seqno));
        }
        failed.forEach(this::cast);
    }

    /** Tells whether {@code reason} names an error that the sidecar cannot compare with the group's, because its log has been lost. */
    boolean isBeyondLog(final String reason) {
        return failed.stream().anyMatch(failure -> reason.startsWith("write set " + failure.seqno + " ") && !host.hasLogged(failure.seqno));
    }

    /** A snapshot replaces the data that the votes were about. */
    void forget() {
        failed.clear();
    }

    private void cast(final Failure failure) {
        if (server.replicator() != null) {
            final long hash = failure.error.hashCode() | Long.MIN_VALUE;
            server.replicator().vote(failure.seqno, hash, failure.error);
        }
    }
}
