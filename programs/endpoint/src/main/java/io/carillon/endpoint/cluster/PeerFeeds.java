// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.endpoint.cluster;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandler;
import io.netty.channel.EventLoop;
import io.netty.util.concurrent.Future;

/** Reaches the sidecars of other members, through the endpoints beside them. */
public interface PeerFeeds {
    /**
     * A stream to a sidecar's socket for endpoints. What the sidecar sends arrives at the handler that {@link #open} was given.
     *
     * <p><b>Threading:</b> the event loop that it was opened on.
     */
    interface Stream {
        /** Writes without flushing; takes over {@code bytes}. */
        void write(ByteBuf bytes);

        /** Sends what was written. */
        void flush();

        void close();
    }

    /**
     * Connects on {@code loop} to the sidecar behind the endpoint at {@code hostAndPort}. {@code handler} is added to a channel that is
     * active, and hears of its end. Whoever cancels the future gets no stream.
     */
    Future<Stream> open(String hostAndPort, EventLoop loop, ChannelHandler handler);
}
