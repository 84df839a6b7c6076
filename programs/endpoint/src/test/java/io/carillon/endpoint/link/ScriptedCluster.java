// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.endpoint.link;

import io.carillon.endpoint.cluster.ClusterSource;
import io.carillon.endpoint.cluster.TermSeats;
import io.carillon.endpoint.cluster.WriteSetFates;
import io.carillon.wsrep.ClusterView;
import java.util.UUID;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import org.jspecify.annotations.Nullable;

/** A cluster whose facts the test sets. */
final class ScriptedCluster implements ClusterSource {
    /** A question that the test answers. */
    record Asked(long seqno, long timeoutMs, CompletableFuture<Boolean> answer) {
    }

    final BlockingQueue<Asked> asked = new LinkedBlockingQueue<>();
    volatile long certified = -1;
    volatile @Nullable TermSeats seats;

    @Override
    public @Nullable TermSeats seats() {
        return seats;
    }

    @Override
    public ClusterView view() {
        return ClusterView.NONE;
    }

    @Override
    public void onChange(final Runnable listener) {
        throw new UnsupportedOperationException("links do not look at views");
    }

    @Override
    public long certified() {
        return certified;
    }

    @Override
    public CompletableFuture<Boolean> released(final long seqno, final long timeoutMs) {
        final CompletableFuture<Boolean> answer = new CompletableFuture<>();
        asked.add(new Asked(seqno, timeoutMs, answer));
        return answer;
    }

    @Override
    public CompletableFuture<WriteSetFates> fates(final UUID session, final long connection, final long after) {
        return CompletableFuture.failedFuture(new UnsupportedOperationException("links do not ask for fates"));
    }
}
