// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.endpoint.session;

import io.carillon.endpoint.cluster.ClusterSource;
import io.carillon.endpoint.cluster.WriteSetFates;
import io.carillon.endpoint.cluster.WriteSetFates.WriteSetFate;
import io.carillon.wsrep.ClusterMember;
import io.carillon.wsrep.ClusterView;
import io.carillon.wsrep.NodeState;
import io.carillon.wsrep.TableChanges;
import io.carillon.wsrep.WriterTerm;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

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
    /** The members whose servers are read-only, from the next view on. */
    volatile List<Integer> readOnly = List.of();
    /** False: a member speaks a protocol without terms, from the next view on. */
    volatile boolean hasTerms = true;
    /** The answer to every question for changes, and the spans that were asked for. */
    volatile CompletableFuture<TableChanges> changes = CompletableFuture.completedFuture(new TableChanges(0, Long.MAX_VALUE, Map.of()));
    final List<String> askedChanges = new CopyOnWriteArrayList<>();
    /** Whether its server has what is asked for. */
    volatile CompletableFuture<Boolean> released = CompletableFuture.completedFuture(true);
    /** The server beside the endpoint stands still behind this seqno. */
    volatile long appliedUpTo = Long.MAX_VALUE;
    private final Map<UUID, CompletableFuture<WriteSetFates>> fates = new ConcurrentHashMap<>();
    private final List<Runnable> listeners = new CopyOnWriteArrayList<>();
    private volatile ClusterView view = ClusterView.NONE;
    private WriterTerm term = WriterTerm.VACANT;
    private final Set<Object> seated = new HashSet<>();
    /** The members of the view that follows the closing term; null: none does. */
    private int @Nullable [] awaitingEnd;

    static UUID session(final int member) {
        return new UUID(1, member);
    }

    /**
     * The next view: {@code members}, of whom the first is the writer. None: it is not primary. The term of a former writer among them
     * closes, and ends when its last connection has left it.
     */
    synchronized void shows(final int... members) {
        if (Arrays.stream(members).skip(1).anyMatch(member -> term.holder().equals("id" + member)) && !seated.isEmpty()) {
            names(WriterTerm.Phase.CLOSING, members);
            awaitingEnd = members;
        } else {
            begins(members);
        }
    }

    /** The same without waiting for any connection, as when their time is over. */
    synchronized void begins(final int... members) {
        final String writer = members.length == 0 ? term.holder() : "id" + members[0];
        if (!writer.equals(term.holder())) {
            term = new WriterTerm(WriterTerm.Phase.OPEN, term.number() + 1, writer);
            seated.clear();
        }
        show(term, members);
    }

    /** The first of {@code members} is to be the writer, and the term of the present one stays in {@code phase}. */
    synchronized void names(final WriterTerm.Phase phase, final int... members) {
        show(phase == WriterTerm.Phase.VACANT ? WriterTerm.VACANT : new WriterTerm(phase, term.number(), term.holder()), members);
    }

    synchronized void joins(final Object link, final long number) {
        if (number == term.number()) {
            seated.add(link);
        }
    }

    synchronized void leaves(final Object link) {
        if (seated.remove(link) && seated.isEmpty() && awaitingEnd != null) {
            begins(awaitingEnd);
        }
    }

    /** Connections that the next writer would wait for. */
    synchronized int seated() {
        return seated.size();
    }

    private void show(final WriterTerm shown, final int... members) {
        awaitingEnd = null;
        final List<ClusterMember> all = new ArrayList<>();
        for (final int member : members) {
            all.add(new ClusterMember("id" + member, session(member), "node" + member, "", 0, 1, NodeState.SYNCED, "Synced", member == self,
                "mock", member == drained, false, "", readOnly.contains(member)));
        }
        view = new ClusterView(new UUID(3, 4), view.number() + 1, !all.isEmpty(), all, all.isEmpty() ? "" : all.getFirst().id(),
            hasTerms ? shown : WriterTerm.UNSUPPORTED);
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
        return seqno > appliedUpTo ? CompletableFuture.completedFuture(false) : released;
    }

    @Override
    public CompletableFuture<TableChanges> changes(final UUID history, final long after, final long until) {
        askedChanges.add(after + "-" + until);
        return changes;
    }

    /** Fails unless the test has said something. */
    @Override
    public CompletableFuture<WriteSetFates> fates(final UUID session, final long connection, final long after) {
        asked.add(session);
        return fates.getOrDefault(session, CompletableFuture.failedFuture(new IOException("nobody knows")));
    }
}
