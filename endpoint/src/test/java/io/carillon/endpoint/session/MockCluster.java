// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.endpoint.session;

import io.carillon.endpoint.cluster.ClusterSource;
import io.carillon.endpoint.cluster.WriteSetFates;
import io.carillon.endpoint.cluster.WriteSetFates.WriteSetFate;
import io.carillon.wsrep.ClusterMember;
import io.carillon.wsrep.ClusterView;
import io.carillon.wsrep.NodeState;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicLong;

/** A cluster whose views and fates the test says. Its members are numbers from 1. */
final class MockCluster implements ClusterSource {
    static final long SETTLED = 1000;

    final AtomicLong certified = new AtomicLong(10);
    /** Sessions of servers whose write sets somebody asked for. */
    final List<UUID> asked = new CopyOnWriteArrayList<>();
    /** The member beside the endpoint, from the next view on; 0: none. */
    volatile int self;
    /** The member that is drained, from the next view on; 0: none. */
    volatile int drained;
    /** Whether its server has what is asked for. */
    volatile CompletableFuture<Boolean> released = CompletableFuture.completedFuture(true);
    private final Map<UUID, CompletableFuture<WriteSetFates>> fates = new ConcurrentHashMap<>();
    private final List<Runnable> listeners = new CopyOnWriteArrayList<>();
    private volatile ClusterView view = ClusterView.NONE;

    static UUID session(final int member) {
        return new UUID(1, member);
    }

    /** The next view: {@code members}, of whom the first is the writer. None: it is not primary. */
    synchronized void shows(final int... members) {
        final List<ClusterMember> all = new ArrayList<>();
        for (final int member : members) {
            all.add(new ClusterMember("id" + member, session(member), "node" + member, "", 0, 1, NodeState.SYNCED, "Synced", member == self,
                "mock", member == drained));
        }
        view = new ClusterView(new UUID(3, 4), view.number() + 1, !all.isEmpty(), all, all.isEmpty() ? "" : all.getFirst().id());
        listeners.forEach(Runnable::run);
    }

    /** All write sets of a member that nobody is told of otherwise. */
    void tells(final int member, final WriteSetFate... its) {
        fates.put(session(member), CompletableFuture.completedFuture(new WriteSetFates(0, SETTLED, List.of(its))));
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
        return certified.get();
    }

    @Override
    public CompletableFuture<Boolean> released(final long seqno, final long timeoutMs) {
        return released;
    }

    /** Fails unless the test has said something. */
    @Override
    public CompletableFuture<WriteSetFates> fates(final UUID session, final long connection, final long after) {
        asked.add(session);
        return fates.getOrDefault(session, CompletableFuture.failedFuture(new IOException("nobody knows")));
    }
}
