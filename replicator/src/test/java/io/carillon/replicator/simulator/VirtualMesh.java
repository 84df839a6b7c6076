// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.replicator.simulator;

import io.carillon.group.MemberId;
import io.carillon.group.ring.TrafficClass;
import io.carillon.group.transport.GroupClaim;
import io.carillon.group.transport.LinkGate;
import io.carillon.group.transport.LinkStatus;
import io.carillon.group.transport.Mesh;
import io.carillon.group.transport.MeshListener;
import io.carillon.group.transport.PeerAddress;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * The links of one stay of an {@link OperatedNode} in a group. It calls the listed addresses and those that it has learnt from linked
 * peers. The production gate judges each handshake.
 */
final class VirtualMesh implements Mesh {
    private static final long REDIAL_MIN_NS = 50 * VirtualTime.MS;
    private static final long REDIAL_MAX_NS = VirtualTime.SECOND;

    /** One direction of a connection. Packets arrive in order, as long as it lasts. */
    private static final class Link {
        final VirtualMesh to;
        long arrivesNs;

        Link(final VirtualMesh to) {
            this.to = to;
        }
    }

    private final OperatorRun run;
    private final OperatedNode node;
    private final VirtualLoop loop;
    private final MemberId self;
    private final LinkGate gate;
    private final MeshListener listener;
    /** All of these are by the numbers of the nodes. */
    private final Map<Integer, Link> links = new TreeMap<>();
    private final BitSet listed = new BitSet();
    private final BitSet known = new BitSet();
    private final BitSet untried = new BitSet();
    private boolean isOpen;

    VirtualMesh(final OperatorRun run, final OperatedNode node, final VirtualLoop loop, final MemberId self, final LinkGate gate,
        final MeshListener listener) {
        this.run = run;
        this.node = node;
        this.loop = loop;
        this.self = self;
        this.gate = gate;
        this.listener = listener;
    }

    @Override
    public void start(final List<PeerAddress> addresses) {
        isOpen = true;
        addresses.forEach(address -> listed.set(run.node(address.host()).number));
        listed.clear(node.number);
        untried.or(listed);
        listed.stream().forEach(this::learn);
    }

    private void learn(final int peer) {
        if (peer != node.number && !known.get(peer)) {
            known.set(peer);
            dial(peer, REDIAL_MIN_NS);
        }
    }

    private void dial(final int peer, final long pauseNs) {
        run.time.later(run.random.between(pauseNs / 2, pauseNs), () -> {
            if (!isOpen) {
                return;
            }
            final VirtualMesh other = run.nodes.get(peer).mesh;
            if (!links.containsKey(peer) && other != null && other.isOpen && other.node.side == node.side
                && !other.links.containsKey(node.number)) {
                handshake(other);
            }
            untried.clear(peer);
            dial(peer, Math.min(2 * pauseNs, REDIAL_MAX_NS));
        });
    }

    /** A node that is refused hears the claim of the other, and may choose its group for the next try. */
    private void handshake(final VirtualMesh other) {
        final boolean isAdmitted = other.admits(this);
        if (admits(other) && isAdmitted) {
            linked(other);
            other.linked(this);
        }
        loop.again();
        other.loop.again();
    }

    private boolean admits(final VirtualMesh other) {
        final GroupClaim claim = other.gate.claim(loop.nowNs(), other.listed.get(node.number));
        return gate.judge(loop.nowNs(), new LinkGate.Caller(other.self, other.node.name, claim, listed.get(other.node.number)),
            untried.isEmpty()) == null;
    }

    private void linked(final VirtualMesh other) {
        links.put(other.node.number, new Link(other));
        learn(other.node.number);
        other.links.keySet().forEach(this::learn);
        listener.onPeerUp(loop.nowNs(), other.node.number, other.self);
    }

    /** Closes the links that a partition has cut. */
    void partitioned() {
        List.copyOf(links.keySet()).stream().filter(peer -> run.nodes.get(peer).side != node.side).forEach(peer -> drop(peer, "cut"));
    }

    @Override
    public void stop() {
        isOpen = false;
        List.copyOf(links.keySet()).forEach(peer -> drop(peer, "stopped"));
    }

    @Override
    public void drop(final int peer, final String why) {
        final Link link = links.get(peer);
        if (link != null) {
            closed(peer);
            final Link back = link.to.links.get(node.number);
            transmit(link, () -> {
                if (back != null && link.to.links.get(node.number) == back) {
                    link.to.closed(node.number);
                }
            });
        }
    }

    private void closed(final int peer) {
        links.remove(peer);
        if (isOpen) {
            listener.onPeerDown(loop.nowNs(), peer);
            loop.again();
        }
    }

    private void transmit(final Link link, final Runnable arrival) {
        link.arrivesNs = Math.max(link.arrivesNs, loop.nowNs() + run.random.between(VirtualTime.MS / 10, 2 * VirtualTime.MS));
        link.to.loop.later(link.arrivesNs - loop.nowNs(), arrival);
    }

    @Override
    public void send(final int peer, final DirectBuffer packet, final int offset, final int length, final TrafficClass trafficClass) {
        final Link link = links.get(peer);
        if (link != null) {
            final byte[] copy = new byte[length];
            packet.getBytes(offset, copy);
            transmit(link, () -> {
                final Link back = link.to.links.get(node.number);
                if (back != null && back.to == this) {
                    link.to.listener.onPacket(loop.nowNs(), node.number, new UnsafeBuffer(copy), 0, length);
                }
            });
        }
    }

    @Override
    public List<LinkStatus> links() {
        return links.values().stream().map(link -> new LinkStatus(0, "tcp", link.to.self, link.to.node.name,
            new PeerAddress(link.to.node.name, port()), LinkStatus.State.UP, true, -1, 0, 0, 0, 0, 0, 0, 0, 0)).toList();
    }

    @Override
    public List<String> unlinked() {
        return listed.stream().filter(peer -> !links.containsKey(peer)).mapToObj(peer -> run.nodes.get(peer).name).toList();
    }

    @Override
    public void flush() {
        // Packets leave at once.
    }

    @Override
    public void discard() {
        // Nothing is held back.
    }

    @Override
    public void isolate(final int mode) {
        // The operator of this simulation does not set gmcast.isolate.
    }

    @Override
    public int port() {
        return PeerAddress.DEFAULT_PORT;
    }

    @Override
    public int peerCount() {
        return links.size();
    }

    @Override
    public long refusedCount() {
        return 0;
    }

    @Override
    public long roundTripNs(final int peer) {
        return -1;
    }

    @Override
    public long life(final int peer) {
        return 0;
    }

    @Override
    public List<String> describe() {
        return List.of();
    }
}
