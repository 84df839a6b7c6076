// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.sidecar.admin;

import io.carillon.mysql.ipc.ServerNotices;
import io.carillon.mysql.ipc.Stall;
import io.carillon.replicator.ClusterRoom;
import java.util.Map;

/**
 * What status and metrics show of a node's {@link ServerNotices}.
 *
 * @param lockHolder the connection that holds the lock; 0 if the holder is no client.
 * @param interruptedAlter the table whose change {@code carillon alter} has not finished; empty if there is none.
 * @param protectionsOff the consequence of each protection that is off, by the protection's name.
 * @param retried the write set that the server tries again and again, with its error; empty if there is none.
 */
public record NodeNotices(Lock lock, long lockHolder, ServerNotices.Replica replica, String interruptedAlter,
    Map<String, String> protectionsOff, Stall stall, ClusterRoom.Shortage shortage, String retried) {
    public static final NodeNotices NONE = new NodeNotices(Lock.NONE, 0, ServerNotices.Replica.NONE, "", Map.of(), Stall.NONE,
        ClusterRoom.Shortage.NONE, "");

    public NodeNotices with(final ClusterRoom.Shortage newShortage, final String newRetried) {
        return new NodeNotices(lock, lockHolder, replica, interruptedAlter, protectionsOff, stall, newShortage, newRetried);
    }

    /** A backup's lock that has made writes wait for a while, and what that means for the writer. */
    public enum Lock {
        NONE,
        /** Another server becomes the writer, if one can. */
        YIELDS,
        /** A client of an endpoint holds the lock, and would lose it if the writer changed. */
        OF_ENDPOINT,
        /** {@code carillon alter} holds the lock, and decides by itself whether clients move. */
        OF_ALTER,
        /** Writes of another node would pass the lock, or disconnect its holder. */
        FRAGILE
    }
}
