// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.endpoint.session;

import io.netty.buffer.ByteBuf;
import java.util.ArrayDeque;

/** What a client sent while nothing could go to its server, in order. */
final class WaitingCommands {
    private static final int PARTS_MAX = 64;
    private static final int BYTES_MAX = 1 << 20;

    /** A command, or a part of a long one. */
    record Part(ByteBuf bytes, boolean isFirst, boolean isLast) {
    }

    private final ArrayDeque<Part> parts = new ArrayDeque<>(2);
    private int bytes;

    void add(final Part part) {
        parts.add(part);
        bytes += part.bytes.readableBytes();
    }

    /** The beginning of a command that was taken comes first again. */
    void putBack(final ByteBuf command, final boolean isLast) {
        parts.addFirst(new Part(command, true, isLast));
        bytes += command.readableBytes();
    }

    Part first() {
        return parts.element();
    }

    Part remove() {
        final Part first = parts.remove();
        bytes -= first.bytes.readableBytes();
        return first;
    }

    boolean isEmpty() {
        return parts.isEmpty();
    }

    /** Tells whether the client is not to be read any more. */
    boolean isFull() {
        return parts.size() >= PARTS_MAX || bytes >= BYTES_MAX;
    }

    void release() {
        while (!isEmpty()) {
            remove().bytes.release();
        }
    }
}
