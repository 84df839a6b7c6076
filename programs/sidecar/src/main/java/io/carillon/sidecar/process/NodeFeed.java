// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.sidecar.process;

import io.carillon.certification.conflict.CommittedWriteSets;
import io.carillon.group.transport.EngineLoop;
import io.carillon.mysql.ipc.ProviderServer;
import io.carillon.replicator.AddressQuestion;
import io.carillon.replicator.OutcomeAnswer;
import io.carillon.replicator.Replicator;
import io.carillon.replicator.message.Control;
import io.carillon.sidecar.feed.FeedServer;
import io.carillon.sidecar.feed.FeedSource;
import io.carillon.wsrep.ClusterView;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Takes what endpoints ask to the engine's thread, and wakes their feed when that has news. */
final class NodeFeed implements FeedSource {
    private static final Logger LOG = LoggerFactory.getLogger(NodeFeed.class);

    private final EngineLoop loop;
    private final Replicator replicator;
    private final NodeHealth health;
    private final ProviderServer server;

    NodeFeed(final EngineLoop loop, final Replicator replicator, final NodeHealth health, final ProviderServer server) {
        this.server = server;
        this.loop = loop;
        this.replicator = replicator;
        this.health = health;
    }

    /** Has {@code feed} hear of changes. */
    void tell(final FeedServer feed) {
        loop.execute(() -> health.onChange(feed::troubleChanged));
        loop.onPassEnd(() -> feed.passEnds(replicator.awaitedByTerm()));
    }

    @Override
    public ClusterView view() {
        return replicator.view();
    }

    @Override
    public @Nullable String trouble() {
        return health.trouble();
    }

    @Override
    public void outcomes(final Control.Fence fence, final long after, final long limitNs, final OutcomeAnswer answer) {
        // A sidecar that ends gives no answer: the endpoint asks another one when the connection closes.
        execute(() -> replicator.outcomes(fence, after, limitNs, answer));
    }

    @Override
    public CompletableFuture<CommittedWriteSets.@Nullable Page> committed(final UUID history, final long after, final long until) {
        final CompletableFuture<CommittedWriteSets.@Nullable Page> page = new CompletableFuture<>();
        execute(() -> page.complete(replicator.committed(history, after, until)));
        return page;
    }

    @Override
    public void alive(final Runnable then) {
        execute(then);
    }

    @Override
    public void wantReleased(final long seqno) {
        execute(() -> {
            if (server.session() != null) {
                server.session().wantReleased(seqno);
            }
        });
    }

    @Override
    public void serves(final String address, final int clients) {
        execute(() -> replicator.serves(address, clients));
    }

    @Override
    public void addresses(final AddressQuestion question, final AddressQuestion.Answer answer) {
        execute(() -> replicator.addresses(question, answer));
    }

    @Override
    public void addressesGone() {
        execute(replicator::addressesGone);
    }

    private void execute(final Runnable task) {
        try {
            loop.execute(task);
        } catch (final RejectedExecutionException e) {
            LOG.debug("the sidecar ends", e);
        }
    }
}
