// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.replicator;

import io.carillon.wsrep.ClusterView;
import io.carillon.wsrep.NodePhase;

/**
 * The {@link ClusterView} as of the engine's last pass.
 *
 * <p><b>Threading:</b> {@link #latest} from any thread, {@link #update} on the engine's.
 */
final class PublishedView {
    private final ReplicatorContext node;
    private volatile ClusterView latest = ClusterView.NONE;
    private long changes = -1;

    PublishedView(final ReplicatorContext node) {
        this.node = node;
    }

    ClusterView latest() {
        return latest;
    }

    /** A pass of the engine ends. */
    void update() {
        // A node that only logs certifies nothing, so endpoints must not go by what it says.
        final boolean isPrimary = node.lifecycle.primary && !node.lifecycle.is(NodePhase.LOGGING);
        if (node.state.changes() != changes || isPrimary != latest.isPrimary()) {
            changes = node.state.changes();
            latest = node.state.seenBy(node.self(), node.groupUuid, isPrimary);
        }
    }
}
