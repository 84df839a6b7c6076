// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.group;

/**
 * Versions of the protocol between nodes that one of them speaks (docs/internals/formats.md, "Versions"). There is one number for
 * everything that they say to each other: the links' frames, the ring's packets, what the layers above have ordered.
 *
 * @param oldest at least 1.
 * @param newest not below {@code oldest}.
 */
public record ProtocolRange(int oldest, int newest) {
    /** What a stored view means where it names no versions. */
    public static final ProtocolRange FIRST = new ProtocolRange(1, 1);
    /** What this program speaks. */
    public static final ProtocolRange OWN = new ProtocolRange(6, 7);
    /** From this version on the members give leases for reads, and locks hold between them. */
    public static final int ONE_SERVER = 7;
    /** The newest version of release 1.0.0, which also speaks all before it. */
    private static final int FIRST_RELEASE = 6;

    public ProtocolRange {
        Check.that(oldest >= 1 && oldest <= newest, "versions of a protocol ascend from 1", oldest, newest);
    }

    /** Tells whether it is one of them. */
    public boolean includes(final int version) {
        return oldest <= version && version <= newest;
    }

    /** Tells whether two nodes can talk. Where every two of several can, all of them have a version in common. */
    public boolean overlaps(final ProtocolRange other) {
        return oldest <= other.newest && other.oldest <= newest;
    }

    /** What an operator must do if a node of this range has no version in common with {@code other}. */
    public String remedy(final ProtocolRange other) {
        return "upgrade the older one" + (Math.min(newest, other.newest) < FIRST_RELEASE ? " to 1.0.0 first" : "");
    }

    @Override
    public String toString() {
        return oldest == newest ? Integer.toString(oldest) : oldest + " to " + newest;
    }
}
