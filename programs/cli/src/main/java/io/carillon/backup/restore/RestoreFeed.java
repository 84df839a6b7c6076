// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.backup.restore;

import io.carillon.backup.feed.FeedRecord;
import io.carillon.group.transport.EngineLoop;
import io.carillon.mysql.ipc.ProviderServer;
import io.carillon.wsrep.View;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Listens for a server's provider in place of a sidecar, and hands records to the engine's thread in batches. For the restore's thread. */
final class RestoreFeed implements AutoCloseable {
    private static final int BATCH_BYTES = 512 << 10;

    private final EngineLoop loop = EngineLoop.start("carillon-restore");
    private final FeedNews news = new FeedNews();
    private final ProviderServer socket;
    private final List<FeedRecord> batch = new ArrayList<>();
    private volatile @Nullable FeedEngine engine;
    private long batchBytes;
    private long batchesSent;

    RestoreFeed(final Path path) {
        loop.onFailure(news::failed);
        socket = new ProviderServer(loop.eventLoop(), loop.allocator(), loop::afterPass, path, (hello, server, allowList) -> {
            final FeedEngine attached = new FeedEngine(hello, server, news);
            engine = attached;
            return attached;
        }, news);
    }

    /** About the memory that a record takes. */
    static int weight(final FeedRecord record) {
        return 200 + switch (record) {
            case FeedRecord.WriteSet head -> head.data().length + head.names().length + head.annotation().length;
            case FeedRecord.Part part -> part.data().length;
            default -> 0;
        };
    }

    void listen() throws IOException {
        socket.open();
    }

    FeedNews news() {
        return news;
    }

    void admit(final View inForce) {
        loop.execute(() -> Objects.requireNonNull(engine).admit(inForce));
    }

    void add(final FeedRecord record) {
        batch.add(record);
        batchBytes += weight(record);
    }

    boolean isBatchFull() {
        return batchBytes >= BATCH_BYTES;
    }

    boolean canSend() {
        return news.batchesTaken() == batchesSent;
    }

    /** Only while {@link #canSend}. */
    void send() {
        if (!batch.isEmpty()) {
            final List<FeedRecord> records = List.copyOf(batch);
            batch.clear();
            batchBytes = 0;
            batchesSent++;
            loop.execute(() -> Objects.requireNonNull(engine).add(records));
        }
    }

    /** Has the provider report at once when the server has committed {@code seqno}. */
    void wantReleased(final long seqno) {
        loop.execute(() -> Optional.ofNullable(socket.session()).ifPresent(session -> session.wantReleased(seqno)));
    }

    @Override
    public void close() {
        loop.execute(socket::close);
        loop.close();
    }
}
