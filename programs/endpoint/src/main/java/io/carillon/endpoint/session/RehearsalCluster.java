// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.endpoint.session;

import io.carillon.endpoint.cluster.ClusterSource;
import io.carillon.endpoint.cluster.WriteSetFates;
import io.carillon.wsrep.ClusterMember;
import io.carillon.wsrep.ClusterView;
import io.carillon.wsrep.NodeState;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;

/**
 * The cluster that a {@link Rehearsal} sees. Its two members are both the server beside this endpoint: once by its socket, and once through
 * the port for other endpoints.
 *
 * <p><b>Threading:</b> the rehearsal's event loop.
 */
final class RehearsalCluster implements ClusterSource {
    static final String LOCAL = "local";
    static final String RELAYED = "relayed";

    private final ClusterSource real;
    private final List<ClusterMember> members;
    private final List<Runnable> listeners = new ArrayList<>();
    private ClusterView view;

    /** {@code peerAddress}: where this endpoint listens for others. */
    RehearsalCluster(final ClusterSource real, final String peerAddress) {
        this.real = real;
        members = List.of(member(LOCAL, true, ""), member(RELAYED, false, peerAddress));
        view = view(0);
    }

    private ClusterMember member(final String name, final boolean isSelf, final String endpoint) {
        final ClusterMember self = real.view().self();
        return new ClusterMember(name, UUID.randomUUID(), name, "", 0, 1, NodeState.SYNCED, "Synced", isSelf, endpoint, false, false,
            self == null ? "" : self.product(), false);
    }

    private ClusterView view(final long number) {
        return new ClusterView(real.view().history(), number, true, members, members.get((int) (number % members.size())).id());
    }

    ClusterMember writer() {
        return members.get((int) (view.number() % members.size()));
    }

    /** Tells whether the real server is drained: it would count the rehearsal as a client that is left. */
    boolean isDrained() {
        final ClusterMember self = real.view().self();
        return self != null && self.isDraining();
    }

    /** Makes the other member the writer. */
    void changeWriter() {
        view = view(view.number() + 1);
        listeners.forEach(Runnable::run);
    }

    @Override
    public ClusterView view() {
        return view;
    }

    @Override
    public void onChange(final Runnable listener) {
        listeners.add(listener);
    }

    @Override
    public long certified() {
        return real.certified();
    }

    @Override
    public CompletableFuture<Boolean> released(final long seqno, final long timeoutMs) {
        return real.released(seqno, timeoutMs);
    }

    /** The group knows neither member, and must not be sent a fence for them. */
    @Override
    public CompletableFuture<WriteSetFates> fates(final UUID session, final long connection, final long after) {
        return CompletableFuture.failedFuture(new UnsupportedOperationException("this is a rehearsal"));
    }
}
