// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.group.simulator;

import io.carillon.group.ProtocolRange;

/**
 * Programs of different versions: each time that a node starts its member may be a newer or an older one than before, as in an upgrade
 * from node to node, or the way back.
 *
 * @param newest version that any of them speaks, 0 where all are the same program; all of them speak the oldest of this one.
 * @param seed decides who speaks what.
 */
record Upgrades(int newest, long seed) {
    /** Everybody is this program. */
    static final Upgrades NONE = new Upgrades(0, 0);

    /** Those of the run {@code seed}. */
    static Upgrades draw(final long seed) {
        final Xoshiro256 random = Xoshiro256.stream(seed, "upgrades");
        return random.chance(0.4) ? new Upgrades(ProtocolRange.OWN.oldest() + 1 + random.below(2), seed) : NONE;
    }

    /** What the present member of {@code node} speaks. */
    ProtocolRange speaks(final SimulatedNode node) {
        return speaks(node.number(), node.memberships());
    }

    /** What the member speaks as which {@code node} starts for the {@code nth} time. */
    ProtocolRange speaks(final int node, final long nth) {
        final int oldest = ProtocolRange.OWN.oldest();
        return newest == 0 ? ProtocolRange.OWN
            : new ProtocolRange(oldest, oldest + Xoshiro256.stream(seed, "version " + node + " " + nth).below(newest - oldest + 1));
    }
}
