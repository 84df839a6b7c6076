// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.endpoint.command;

import io.carillon.endpoint.protocol.OkPacket;
import io.netty.buffer.ByteBuf;
import org.jspecify.annotations.Nullable;

/** Stands for the client at a connection that only the endpoint uses. */
public abstract class OwnCommands implements ServerConnection.Client {
    private static IllegalStateException none() {
        return new IllegalStateException("no client has this connection");
    }

    @Override
    public @Nullable ByteBuf ok(final Command command, final OkPacket ok, final int sequence) {
        throw none();
    }

    @Override
    public @Nullable ByteBuf error(final Command command, final ByteBuf in, final int packet, final int payloadLength) {
        throw none();
    }

    @Override
    public int prepared(final Command command, final int statement, final int columns, final int parameters) {
        throw none();
    }

    @Override
    public void awaitsClient(final Command command, final int sequence) {
        throw none();
    }

    @Override
    public void data(final Command command, final ByteBuf in, final int index, final int length, final int bodyLength) {
        throw none();
    }

    @Override
    public void answered(final Command command) {
        throw none();
    }

    @Override
    public void broken(final Command command) {
        throw none();
    }

    @Override
    public long certified() {
        return -1;
    }

    @Override
    public void paused() {
    }

    @Override
    public void writable() {
    }
}
