// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.replicator;

/** Whether endpoints can use this node's server, and by which address. */
final class ServerReach {
    /** An endpoint that is restarted is back by then. Its address counts so long, since a change of the writer moves all clients. */
    static final long ENDPOINT_GRACE_NS = 5_000_000_000L;

    private String endpoint = "";
    private boolean isEndpointAway;
    private long awaySinceNs;
    private boolean hasEnded;
    private boolean isSilent;
    private boolean isReadOnly;
    private boolean rejectsQueries;
    /** Seqno that a server must commit which has stood still; -1: it has. */
    private long missedUpTo = -1;

    /** Where other members' endpoints reach the server; empty: they do not. */
    String endpoint() {
        return endpoint;
    }

    /** Whether the server's process is gone, while this one goes on. */
    boolean hasEnded() {
        return hasEnded;
    }

    /** Whether sessions are to go on without the server. */
    boolean isLost() {
        return hasEnded || isSilent || missedUpTo >= 0 || rejectsQueries;
    }

    boolean isReadOnly() {
        return isReadOnly;
    }

    /** What the server refuses by an operator's word. Tells whether that is news. */
    boolean refuses(final boolean writes, final boolean queries) {
        final boolean isNews = writes != isReadOnly || queries != rejectsQueries;
        isReadOnly = writes;
        rejectsQueries = queries;
        return isNews;
    }

    /** The endpoint listens at {@code address}; empty: it is away. */
    void listens(final String address, final long nowNs) {
        if (!address.isEmpty()) {
            endpoint = address;
        } else if (!isEndpointAway) {
            awaySinceNs = nowNs;
        }
        isEndpointAway = address.isEmpty();
    }

    /** There is another server. */
    void begin() {
        hasEnded = false;
        isSilent = false;
        missedUpTo = -1;
    }

    void ended() {
        hasEnded = true;
    }

    /** The server stands still, or does not, while the order is at {@code stableSeqno}. Tells whether that is news. */
    boolean silent(final boolean on, final long stableSeqno) {
        if (on == isSilent) {
            return false;
        }
        isSilent = on;
        missedUpTo = on ? -1 : stableSeqno;
        return true;
    }

    /** Time passed. Tells whether something has changed by that. */
    boolean tick(final long nowNs, final Progress progress) {
        final boolean isGone = isEndpointAway && !endpoint.isEmpty() && nowNs - awaySinceNs >= ENDPOINT_GRACE_NS;
        if (isGone) {
            endpoint = "";
        }
        // Another history may be shorter.
        final boolean hasCaughtUp = missedUpTo >= 0 && progress.released >= Math.min(missedUpTo, progress.stableSeqno);
        if (hasCaughtUp) {
            missedUpTo = -1;
        }
        return isGone || hasCaughtUp;
    }
}
