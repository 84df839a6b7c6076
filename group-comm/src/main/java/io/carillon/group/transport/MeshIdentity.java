// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.group.transport;

import io.carillon.group.MemberId;
import io.carillon.group.ProtocolRange;

/**
 * Who this node is to the others on one network.
 *
 * @param cluster peers of another name are refused.
 * @param node name of this node, for people.
 * @param self own incarnation.
 * @param life random number of this process, the same on all networks.
 * @param network number of the network: only those who believe to be on the same are linked to.
 * @param speaks versions of the protocol: who speaks none of them is refused.
 * @param evicted who is refused by an operator's word.
 * @param gate who belongs to this node's group.
 */
public record MeshIdentity(String cluster, String node, MemberId self, long life, int network, ProtocolRange speaks,
    EvictedLives evicted, LinkGate gate) {
    /** A node that speaks what this program does, and to which nobody is evicted. */
    public MeshIdentity(final String cluster, final String node, final MemberId self, final long life, final int network) {
        this(cluster, node, self, life, network, ProtocolRange.OWN, new EvictedLives(), LinkGate.OPEN);
    }

    @Override
    public ProtocolRange speaks() {
        return gate.speaks(speaks);
    }

    /** What speaks against a link with whoever says this of itself; null if nothing does. */
    public LinkRefusal objection(final LinkHello hello) {
        if (!hello.speaks().overlaps(speaks())) {
            return LinkRefusal.VERSION;
        }
        if (!hello.cluster().equals(cluster)) {
            return LinkRefusal.CLUSTER_NAME;
        }
        if (hello.member().equals(self)) {
            return hello.mesh() == life ? LinkRefusal.SELF : LinkRefusal.CLONE;
        }
        if (evicted.contains(hello.member(), hello.mesh())) {
            return LinkRefusal.EVICTED;
        }
        return hello.network() != network ? LinkRefusal.NETWORK : null;
    }
}
