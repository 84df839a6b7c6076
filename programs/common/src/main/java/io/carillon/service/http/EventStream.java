// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.service.http;

import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.EventLoop;
import io.netty.handler.codec.http.DefaultHttpContent;
import io.netty.handler.codec.http.HttpResponseStatus;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Server-sent events. One document a second is made for all clients, and none while there is no client. A client that does not read gets
 * no further events, and is disconnected after {@value #SKIPPED_MAX} of them.
 *
 * <p><b>Threading:</b> the listener's event loop.
 */
final class EventStream {
    static final HttpReply HEAD = HttpReply.of(HttpResponseStatus.OK, "text/event-stream", new byte[0]).with("X-Accel-Buffering", "no");
    /** Leaves places for requests. */
    static final int CLIENTS_MAX = HttpListener.ADMITTED_MAX * 3 / 4;
    private static final Logger LOG = LoggerFactory.getLogger(EventStream.class);
    private static final long PERIOD_NS = 1_000_000_000L;
    private static final int SKIPPED_MAX = 30;

    private static final class Client {
        final Channel channel;
        final BooleanSupplier isAdmitted;
        int skipped;

        Client(final Channel channel, final BooleanSupplier isAdmitted) {
            this.channel = channel;
            this.isAdmitted = isAdmitted;
        }
    }

    private final Supplier<CompletionStage<String>> document;
    private final List<Client> clients = new ArrayList<>();
    private boolean isRunning;

    EventStream(final Supplier<CompletionStage<String>> document) {
        this.document = document;
    }

    boolean isFull() {
        return clients.size() >= CLIENTS_MAX;
    }

    /** The client gets events for as long as it {@code isAdmitted}: a token may be replaced. */
    void subscribe(final Channel channel, final BooleanSupplier isAdmitted) {
        final Client client = new Client(channel, isAdmitted);
        clients.add(client);
        channel.closeFuture().addListener(closed -> clients.remove(client));
        channel.writeAndFlush(HEAD.head());
        if (!isRunning) {
            next(channel.eventLoop());
        }
    }

    private void next(final EventLoop loop) {
        isRunning = !clients.isEmpty();
        if (!isRunning) {
            return;
        }
        final long dueNs = System.nanoTime() + PERIOD_NS;
        document.get().whenCompleteAsync((json, failure) -> {
            if (failure == null) {
                publish(("event: status\ndata: " + json + "\n\n").getBytes(StandardCharsets.UTF_8));
            } else {
                LOG.warn("An HTTP request could not be answered", failure);
                List.copyOf(clients).forEach(client -> client.channel.close());
            }
            loop.schedule(() -> next(loop), dueNs - System.nanoTime(), TimeUnit.NANOSECONDS);
        }, loop);
    }

    private void publish(final byte[] event) {
        for (final Client client : List.copyOf(clients)) {
            if (!client.isAdmitted.getAsBoolean() || client.skipped >= SKIPPED_MAX) {
                client.channel.close();
            } else if (client.channel.isWritable()) {
                client.skipped = 0;
                client.channel.writeAndFlush(new DefaultHttpContent(Unpooled.wrappedBuffer(event)));
            } else {
                client.skipped++;
            }
        }
    }
}
