// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.sidecar.admin;

import java.io.IOException;
import java.nio.channels.Channel;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Closes a channel when its time is up, so that nobody waits for ever for the other end: whoever connects, reads or writes then gets a
 * {@link java.nio.channels.ClosedChannelException}. A socket's own time limits are not to be had for Unix sockets.
 *
 * <p><b>Threading:</b> any thread.
 */
final class ChannelDeadline implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(ChannelDeadline.class);

    private final CompletableFuture<Void> inTime = new CompletableFuture<>();

    /** Begins to count {@code seconds}, until {@link #close}. */
    ChannelDeadline(final Channel channel, final long seconds) {
        inTime.orTimeout(seconds, TimeUnit.SECONDS).whenComplete((nothing, late) -> {
            if (late != null) {
                end(channel);
            }
        });
    }

    private static void end(final Channel channel) {
        try {
            channel.close();
        } catch (final IOException e) {
            LOG.debug("a channel whose time was up: {}", e.getMessage());
        }
    }

    /** The channel is left alone from now on. */
    @Override
    public void close() {
        inTime.complete(null);
    }
}
