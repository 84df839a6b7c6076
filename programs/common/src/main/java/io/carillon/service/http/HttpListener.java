// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.service.http;

import io.netty.channel.Channel;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.FixedRecvByteBufAllocator;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.SequencedSet;
import java.util.Set;

/**
 * Serves the connections of one port, one request each. A client costs little, whatever it sends: {@link HttpConnection} limits its
 * bytes and its time, and beyond {@value #WAITING_MAX} connections the oldest one makes room. Admitted clients have places of their own,
 * so that strangers cannot push them out.
 *
 * <p><b>Threading:</b> all connections must be on one event loop.
 */
public final class HttpListener extends ChannelInitializer<Channel> {
    /** Connections that have not been admitted, or have their answer. */
    public static final int WAITING_MAX = 256;
    /** Admitted requests that are being answered, and streams of events. */
    public static final int ADMITTED_MAX = 64;
    private static final int READ_LENGTH = 2048;

    private final HttpRoutes routes;
    private final HttpAccess access;
    /** The oldest is the first. */
    private final SequencedSet<HttpConnection> waiting = new LinkedHashSet<>();
    private final Set<HttpConnection> admitted = new HashSet<>();

    public HttpListener(final HttpRoutes routes, final HttpAccess access) {
        this.routes = routes;
        this.access = access;
    }

    @Override
    protected void initChannel(final Channel accepted) {
        accepted.config().setOption(ChannelOption.ALLOW_HALF_CLOSURE, true);
        accepted.config().setRecvByteBufAllocator(new FixedRecvByteBufAllocator(READ_LENGTH));
        final HttpConnection connection = new HttpConnection(accepted, routes, access, this);
        accepted.closeFuture().addListener(closed -> {
            waiting.remove(connection);
            admitted.remove(connection);
        });
        connection.begin();
        letWait(connection);
    }

    /** False if too many are admitted. */
    boolean admit(final HttpConnection connection) {
        if (admitted.size() >= ADMITTED_MAX) {
            return false;
        }
        waiting.remove(connection);
        return admitted.add(connection);
    }

    void letWait(final HttpConnection connection) {
        admitted.remove(connection);
        waiting.add(connection);
        if (waiting.size() > WAITING_MAX) {
            waiting.removeFirst().evict();
        }
    }
}
