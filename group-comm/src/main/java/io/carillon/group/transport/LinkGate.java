// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.group.transport;

import io.carillon.group.MemberId;
import io.carillon.group.ProtocolRange;
import org.jspecify.annotations.Nullable;

/**
 * Decides for a mesh which nodes of its cluster's name belong to its group.
 *
 * <p><b>Threading:</b> the loop's thread.
 */
public interface LinkGate {
    /** For a mesh without a group: it claims nothing, and links with everybody. */
    LinkGate OPEN = new LinkGate() {
    };

    /**
     * A node on the other side of a handshake.
     *
     * @param claim null: its mesh has no group.
     * @param isListed this node's own list of addresses has it.
     */
    record Caller(MemberId id, String node, @Nullable GroupClaim claim, boolean isListed) {
    }

    /** What this node tells a peer, which its own list of addresses has if {@code listsPeer}. */
    default @Nullable GroupClaim claim(final long nowNs, final boolean listsPeer) {
        return null;
    }

    /** What speaks against a link with {@code peer}; null if nothing does. {@code hasTriedAll}: every listed address has been tried. */
    default @Nullable LinkRefusal judge(final long nowNs, final Caller peer, final boolean hasTriedAll) {
        return null;
    }

    /** {@code peer} refuses this node, since a running process with the node name {@code twin} has the same member id. */
    default void onRefusedAsClone(final long nowNs, final Caller peer, final String twin) {
        // only a member of a group has an id to give up
    }

    /** Which of the versions of the protocol that this node knows it speaks with a new peer. */
    default ProtocolRange speaks(final ProtocolRange known) {
        return known;
    }

    /** Tells whether this node is in a primary view. */
    default boolean isPrimary() {
        return false;
    }
}
