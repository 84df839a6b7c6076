// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.group.message;

import java.util.List;

/**
 * Why a ring is not primary, where the count of its members does not explain it (docs/internals/ring.md, section 12).
 *
 * @param names of the members that it is about.
 */
public record Obstacle(Kind kind, List<String> names) {
    /** The order is the wire's. */
    public enum Kind {
        /** All members have restarted, and wait for the named ones. */
        AWAITED,
        /** The named voters are back without their logs, and the other logs hold less than half of the votes. */
        EMPTY_VOTERS,
        /** The named voters lack entries that they had acknowledged. */
        STALE_VOTERS,
        /** The named members are outside of the ring, and their history has diverged. */
        DIVERGED,
        /** Members of the ring itself have diverged; the next gathering separates them. */
        MIXED,
        /** No member knows a group, but the named members have databases, which a founding by count would discard. */
        UNREPLICATED_DATA
    }

    public Obstacle {
        names = List.copyOf(names);
    }

    /** What is the matter and what to do, for an operator. */
    public String text() {
        final String who = String.join(", ", names);
        return switch (kind) {
            case AWAITED -> "all connected nodes have restarted, and wait for " + who + ", which may have newer commits: start them. The"
                + " nodes continue without them after carillon.outage_wait, unless carillon.outage_wait_for_all is set, or at once after"
                + " 'carillon bootstrap --force'";
            case EMPTY_VOTERS -> "voting members " + who + " are back without their logs, and may have had commits that no other node has."
                + " Bring back their volumes, or continue without those commits: carillon bootstrap --force";
            case STALE_VOTERS -> "the state of voting members " + who + " is an old copy: they lack commits that they had acknowledged."
                + " Bring back their latest volumes, or continue with the longest log of the connected nodes: carillon bootstrap --force";
            case DIVERGED, MIXED -> "the history of " + who + " has diverged from this node's, and each has commits that the other lacks."
                + " To keep this node's data, run 'carillon bootstrap --force' here. To keep theirs, stop this server, remove its"
                + " grastate.dat, and start it while they are primary. The side that loses saves its write sets in a file";
            case UNREPLICATED_DATA -> "carillon.expect begins no cluster, because there are databases that were never replicated on " + who
                + ". To keep those of one server, run 'carillon bootstrap --force' there, or restart it with"
                + " --wsrep-new-cluster. Otherwise empty the data directories";
        };
    }
}
