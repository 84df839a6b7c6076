// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.sidecar.feed;

import io.carillon.certification.conflict.CommittedWriteSets;
import io.carillon.replicator.AddressQuestion;
import io.carillon.replicator.OutcomeAnswer;
import io.carillon.replicator.message.Control;
import io.carillon.wsrep.ClusterView;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * The node as its endpoints see it.
 *
 * <p><b>Threading:</b> any thread.
 */
public interface FeedSource {
    ClusterView view();

    /** Why the node's server takes no clients, in a sentence; null: it takes them. */
    @Nullable String trouble();

    /** As {@link io.carillon.replicator.Replicator#outcomes}; {@code answer} hears on whichever thread. */
    void outcomes(Control.Fence fence, long after, long limitNs, OutcomeAnswer answer);

    /** As {@link io.carillon.replicator.Replicator#committed}. It never completes if the engine hangs. */
    CompletableFuture<CommittedWriteSets.@Nullable Page> committed(UUID history, long after, long until);

    /** {@code then} runs on the engine's thread: never, if that hangs. */
    void alive(Runnable then);

    /** Somebody waits until the server has committed everything up to {@code seqno}. */
    void wantReleased(long seqno);

    /** Other members' endpoints reach this server at {@code address}, empty: they cannot; and it has so many clients of endpoints. */
    void serves(String address, int clients);

    /** As {@link io.carillon.replicator.Replicator#addresses}; {@code answer} hears on whichever thread. */
    void addresses(AddressQuestion question, AddressQuestion.Answer answer);

    /** Whoever asked for addresses has closed its connection. */
    void addressesGone();
}
