// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.endpoint.link;

import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;

/**
 * A stream to a server, local or behind another member's endpoint. What the server sends arrives as {@link ByteBuf} at the handler that
 * {@link ServerLinks#open} was given.
 *
 * <p><b>Threading:</b> the event loop that it was opened on.
 */
public interface ServerLink {
    /** Writes without flushing; takes over {@code bytes}. */
    void write(ByteBuf bytes);

    /** Sends what was written. */
    void flush();

    /**
     * What is written from here on reaches the server once that has committed everything up to {@code seqno}, or after a bounded time, and
     * {@link #isBehind} is true then.
     */
    void awaitReleased(long seqno);

    /** Tells whether the server was given something before it had committed what {@link #awaitReleased} said. */
    boolean isBehind();

    /**
     * Last seqno that was certified beside the server, as of the latest bytes that arrived here: not below the write set that these bytes
     * acknowledge.
     */
    long certified();

    /**
     * The connection takes part in the server's {@link io.carillon.wsrep.WriterTerm} with this {@code number}: the next writer waits for
     * it. The link is closed if that term is not open, or ends before {@link #leaveTerm}.
     */
    void joinTerm(long number);

    /** The connection has no transaction, lock or statement, and begins none before it joins a term again. */
    void leaveTerm();

    /** The term that the connection has joined; 0: none. */
    long term();

    /**
     * Says which session uses this connection. Nobody can ask an endpoint without a server for its sessions, so the endpoint beside the
     * server answers for it.
     */
    default void describe(final String session) {
    }

    /** Of a link that has ended: tells whether the server closed it, and not the network or another endpoint. */
    boolean isClosedByServer();

    /** Stops or resumes reading from the server. */
    void autoRead(boolean on);

    /** For writability, and its address. */
    Channel channel();

    void close();
}
