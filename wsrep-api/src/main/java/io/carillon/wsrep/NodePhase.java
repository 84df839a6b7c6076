// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.wsrep;

import java.util.EnumSet;
import java.util.Set;

/** Where a node is in its life. */
public enum NodePhase {
    /** Not in a group. */
    CLOSED,
    /** Looking for a primary view. */
    CONNECTING,
    /** The application was asked what a donor needs to know. */
    AWAIT_REQUEST,
    /** A snapshot is on its way, or a donor is looked for. */
    AWAIT_SNAPSHOT,
    /** The position is known; verdicts before it are asked for. */
    AWAIT_VERDICTS,
    /** Being fed; whether it is caught up, the group's state says. */
    FEEDING,
    /** Leaving. */
    LEAVING,
    /** Left in order; what was stable before is still being delivered. */
    DRAINING,
    /** The application has failed at a write set. The node still logs and votes, and delivers nothing. */
    LOGGING;

    /** Tells whether the node can go from here to {@code next}. */
    public boolean mayBecome(final NodePhase next) {
        return following().contains(next);
    }

    private Set<NodePhase> following() {
        return switch (this) {
            case CLOSED -> EnumSet.of(CONNECTING);
            case CONNECTING -> EnumSet.of(AWAIT_REQUEST, AWAIT_VERDICTS, FEEDING, LEAVING);
            // The group goes on with another history: CONNECTING, from here on.
            case AWAIT_REQUEST -> EnumSet.of(AWAIT_SNAPSHOT, CONNECTING, LEAVING);
            case AWAIT_SNAPSHOT -> EnumSet.of(AWAIT_VERDICTS, FEEDING, CONNECTING, LEAVING);
            case AWAIT_VERDICTS -> EnumSet.of(AWAIT_REQUEST, FEEDING, CONNECTING, LEAVING);
            case FEEDING -> EnumSet.of(CONNECTING, LOGGING, LEAVING);
            case LOGGING -> EnumSet.of(LEAVING);
            case LEAVING -> EnumSet.of(DRAINING);
            case DRAINING -> EnumSet.of(CLOSED);
        };
    }

    /** Tells whether the node is on its way out of its group, or in none. */
    public boolean isDeparting() {
        return this == LEAVING || this == DRAINING || this == CLOSED;
    }
}
