// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.replicator;

import io.carillon.group.Check;
import io.carillon.group.Group;
import io.carillon.wsrep.NodePhase;
import java.util.function.BiConsumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Where the node is in its life. {@link #enter} is the one door to another phase. */
final class Lifecycle {
    private static final Logger LOG = LoggerFactory.getLogger(Lifecycle.class);

    private NodePhase phase = NodePhase.CLOSED;
    private BiConsumer<NodePhase, NodePhase> blackBox = (before, next) -> { };
    boolean primary;
    /** Index of the VIEW with which the node was last not primary, or not here, before. */
    long primarySince;
    /** Why the application may do nothing more before it connects anew; empty if it may. */
    String stoppedBecause = "";

    /** Binds the group, whose black box notes each phase. */
    void group(final Group newGroup) {
        blackBox = newGroup::phase;
    }

    NodePhase phase() {
        return phase;
    }

    boolean is(final NodePhase asked) {
        return phase == asked;
    }

    /** Tells whether the node is leaving, or gone. */
    boolean isDeparting() {
        return phase.isDeparting();
    }

    /** Goes on to the phase {@code next}, since {@code why}. */
    void enter(final NodePhase next, final String why) {
        if (next == phase) {
            return;
        }
        Check.that(phase.mayBecome(next), "a node does not go from " + phase + " to " + next + " (" + why + ")");
        LOG.info("Node {} -> {}: {}", phase, next, why);
        blackBox.accept(phase, next);
        phase = next;
        if (next == NodePhase.CONNECTING) {
            stoppedBecause = "";
        }
    }
}
