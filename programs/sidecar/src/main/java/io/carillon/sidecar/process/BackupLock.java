// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.sidecar.process;

import io.carillon.mysql.ipc.ServerNotices;
import io.carillon.sidecar.admin.NodeNotices;

/**
 * Decides when a backup's lock has lasted long enough to count, and whether the server then gives up being the writer
 * (docs/internals/endpoint.md, "A locked writer").
 *
 * <p><b>Threading:</b> the engine's thread.
 */
final class BackupLock {
    /** Most backups lock for less than this, and a change of the writer moves all clients. */
    static final long PATIENCE_NS = 2_000_000_000L;
    /** A writer that has not changed by then has no successor. */
    static final long HANDOVER_NS = 10_000_000_000L;

    private NodeNotices.Lock lock = NodeNotices.Lock.NONE;
    private boolean isPause;
    private long holder;
    private long sinceNs;
    private long lastedNs;

    /** The time counts only from one report of the server to another, since the lock may have ended after the last one. */
    void heard(final ServerNotices.Lock kind, final long connection, final boolean isOfEndpoint, final long nowNs) {
        final NodeNotices.Lock next = meaning(kind, isOfEndpoint);
        // Two reports may show the short locks of two clients, and not the time between them.
        if (next != lock || (connection != holder && lastedNs < PATIENCE_NS)) {
            lock = next;
            sinceNs = nowNs;
        }
        holder = connection;
        lastedNs = nowNs - sinceNs;
        isPause = kind == ServerNotices.Lock.PAUSE;
    }

    private static NodeNotices.Lock meaning(final ServerNotices.Lock kind, final boolean isOfEndpoint) {
        if (kind != ServerNotices.Lock.NONE && isOfEndpoint) {
            return NodeNotices.Lock.OF_ENDPOINT;
        }
        return switch (kind) {
            case NONE -> NodeNotices.Lock.NONE;
            case METADATA, PAUSE -> NodeNotices.Lock.YIELDS;
            case ALTER -> NodeNotices.Lock.OF_ALTER;
            case FRAGILE -> NodeNotices.Lock.FRAGILE;
        };
    }

    /** The lock, once it has lasted long enough to count. */
    NodeNotices.Lock lasting() {
        return lastedNs >= PATIENCE_NS ? lock : NodeNotices.Lock.NONE;
    }

    boolean yieldsWriter() {
        return lasting() == NodeNotices.Lock.YIELDS;
    }

    /** Tells whether the server is paused, and the writer may still change for that. */
    boolean isPauseBeforeHandover() {
        return isPause && lock == NodeNotices.Lock.YIELDS && lastedNs < HANDOVER_NS;
    }
}
