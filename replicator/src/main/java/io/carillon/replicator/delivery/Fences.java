// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.replicator.delivery;

import io.carillon.replicator.message.Control;
import java.util.LinkedHashMap;

/**
 * Connections of servers that endpoints have given up. A statement of one may still wait in a socket, for a lock, or in a server that
 * stands still. It must not commit, since its client has done it again elsewhere. A function of the ordered stream.
 */
public final class Fences {
    /** The latest ones are kept: these are the same for a member that has read only the end of the log. */
    private static final int CONNECTIONS_MAX = 1 << 16;

    private record Connection(long sessionMsb, long sessionLsb, long id) {
    }

    private final long lifetime;
    /** Seqno of each one's fence, the oldest first. */
    private final LinkedHashMap<Connection, Long> since = new LinkedHashMap<>();
    private long latest;

    /** A fence holds for {@code lifetime} seqnos. */
    public Fences(final long lifetime) {
        this.lifetime = lifetime;
    }

    /** {@code fence} is ordered behind {@code seqno}. */
    public void add(final Control.Fence fence, final long seqno) {
        latest = seqno;
        for (final long id : fence.connections()) {
            since.putLast(new Connection(fence.session().getMostSignificantBits(), fence.session().getLeastSignificantBits(), id), seqno);
        }
        while (!since.isEmpty() && (since.size() > CONNECTIONS_MAX || seqno - since.firstEntry().getValue() > lifetime)) {
            since.pollFirstEntry();
        }
    }

    /** Tells whether a write set of {@code connection} comes too late at {@code seqno}. */
    public boolean refuse(final long sessionMsb, final long sessionLsb, final long connection, final long seqno) {
        if (since.isEmpty() || seqno - latest > lifetime) {
            return false; // no garbage for each entry
        }
        final Long fenced = since.get(new Connection(sessionMsb, sessionLsb, connection));
        return fenced != null && seqno - fenced <= lifetime;
    }

    /** Tells whether all connections of {@code fence} were given up lately. */
    boolean cover(final Control.Fence fence) {
        return fence.connections().stream().allMatch(id ->
            since.containsKey(new Connection(fence.session().getMostSignificantBits(), fence.session().getLeastSignificantBits(), id)));
    }

    void clear() {
        since.clear();
    }
}
