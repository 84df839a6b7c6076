// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.group.node;

import io.carillon.group.MemberId;
import io.carillon.group.ProtocolRange;
import io.carillon.group.ring.RingConfig;
import io.carillon.group.transport.Admission;
import io.carillon.group.transport.ChannelSecurity;
import io.carillon.group.transport.EngineLoop;
import io.carillon.group.transport.EvictedLives;
import io.carillon.group.transport.LinkConfig;
import io.carillon.group.transport.LinkGate;
import io.carillon.group.transport.Mesh;
import io.carillon.group.transport.MeshIdentity;
import io.carillon.group.transport.MeshListener;
import io.carillon.group.transport.RedundantMesh;
import io.carillon.group.transport.SegmentedMesh;
import io.carillon.group.transport.TransportConfig;
import io.carillon.group.transport.tcp.TcpMesh;
import io.carillon.group.transport.udp.UdpMesh;
import java.security.SecureRandom;
import java.time.InstantSource;
import org.jspecify.annotations.Nullable;

/**
 * What a node's links are made by, and the mesh of each stay in a group made of that.
 *
 * <p><b>Threading:</b> the loop's thread.
 */
final class MeshSettings {
    private final EvictedLives evicted = new EvictedLives();
    private TransportConfig transport;
    private ChannelSecurity security = ChannelSecurity.NONE;
    private Admission admission = Admission.ALL;
    private int segment;
    private long life;
    private @Nullable ProtocolRange known;

    MeshSettings(final TransportConfig transport) {
        this.transport = transport;
    }

    void transport(final TransportConfig config) {
        transport = config;
    }

    void security(final ChannelSecurity channelSecurity) {
        security = channelSecurity;
    }

    void segment(final int number) {
        segment = number;
    }

    /** The links speak these versions, although the member announces only some of them in its views. */
    void known(final ProtocolRange versions) {
        known = versions;
    }

    /** In force at once, for the mesh there is, too. */
    void admission(final Admission asked) {
        admission = asked;
    }

    /** In force at once, for the mesh there is, too. */
    EvictedLives evicted() {
        return evicted;
    }

    /** Number of the present life of this member; 0 before the first. */
    long life() {
        return life;
    }

    /** The real machine, with sockets on {@code loop} that are made by these settings. */
    NodeEnvironment environment(final EngineLoop loop) {
        return new NodeEnvironment(loop, (clusterName, ring, self, gate, listener) -> open(loop, clusterName, ring, self, gate, listener),
            MemberId::create, InstantSource.system());
    }

    /** A mesh that is not started yet, for a new life of the member {@code self}. */
    private Mesh open(final EngineLoop loop, final String clusterName, final RingConfig ring, final MemberId self, final LinkGate gate,
        final MeshListener meshListener) {
        final long newLife = new SecureRandom().nextLong();
        life = newLife;
        final RedundantMesh.Opener opener = (network, heard) -> {
            final TransportConfig config = transport.onNetwork(network);
            final MeshIdentity identity = new MeshIdentity(clusterName, ring.name(), self, newLife, network,
                known == null ? ring.speaks() : known, evicted, gate);
            if (config.udp() != null) {
                final UdpMesh mesh = new UdpMesh(loop, config, identity, heard);
                mesh.admission((ip, answer) -> admission.ask(ip, answer));
                return mesh;
            }
            final TcpMesh mesh = new TcpMesh(loop, config, identity, heard);
            mesh.security(security);
            mesh.admission((ip, answer) -> admission.ask(ip, answer));
            return mesh;
        };
        final LinkConfig links = transport.links();
        final SegmentedMesh segmented = new SegmentedMesh(segment, loop::nowNs, meshListener);
        segmented.over(links.further().isEmpty() ? opener.open(0, segmented)
            : new RedundantMesh(loop, links, transport.peersMax(), segmented, opener));
        return segmented;
    }
}
