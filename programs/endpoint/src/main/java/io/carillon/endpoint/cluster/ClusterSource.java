// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.endpoint.cluster;

import io.carillon.wsrep.ClusterView;
import io.carillon.wsrep.TableChanges;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * The cluster as the sidecar beside this endpoint knows it, pushed by it.
 *
 * <p><b>Threading:</b> any thread; nothing here blocks. Futures and listeners complete on a thread of the feed, which must not be held up.
 */
public interface ClusterSource {
    /** The latest view; {@link ClusterView#NONE} before the first. Not primary as long as the sidecar is away. */
    ClusterView view();

    /** {@code listener} runs after each change of {@link #view}. */
    void onChange(Runnable listener);

    /**
     * Last seqno that the local sidecar has certified. Read from memory that it shares, and written there before its server can hear of
     * the verdict: what was read after a server's answer is not below that answer's write set. -1 where nothing is known.
     *
     * <p>What any server is given after this was read gets a higher seqno. So for a COMMIT the greater one counts of this, read before the
     * COMMIT is sent, and of what the server's link said last: the less there is beyond it, the surer {@link #fates} can tell.
     */
    long certified();

    /** Seats in the term of the server beside this endpoint; null where its sidecar is of an earlier version, or has never run. */
    default @Nullable TermSeats seats() {
        return null;
    }

    /** Completes with true when the local server has committed everything up to {@code seqno}, with false after {@code timeoutMs}. */
    CompletableFuture<Boolean> released(long seqno, long timeoutMs);

    /**
     * Gives up {@code connection} (its id, without a sign) of the server that is known by {@code session}, and tells what became of its
     * write sets beyond {@code after}. Nothing more of it commits then, so it must be closed. Fails when that cannot be told.
     */
    CompletableFuture<WriteSetFates> fates(UUID session, long connection, long after);

    /**
     * What the write sets above {@code after} and up to {@code until} of that {@code history} have changed. It never fails: where no
     * sidecar can tell, the answer does not {@linkplain TableChanges#covers cover} these seqnos.
     */
    default CompletableFuture<TableChanges> changes(final UUID history, final long after, final long until) {
        return CompletableFuture.completedFuture(TableChanges.UNKNOWN);
    }
}
