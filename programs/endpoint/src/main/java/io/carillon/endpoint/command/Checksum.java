// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.endpoint.command;

import io.netty.buffer.ByteBuf;
import java.util.zip.CRC32;
import java.util.zip.CRC32C;

/**
 * Of what a client was given, wherever the stream was cut. Two checks with different polynomials, which processors compute, make 64 bits.
 */
final class Checksum {
    private final CRC32 first = new CRC32();
    private final CRC32C second = new CRC32C();
    private long length;

    void reset() {
        if (length > 0) {
            first.reset();
            second.reset();
            length = 0;
        }
    }

    void add(final ByteBuf in, final int index, final int count) {
        if (count > 0) {
            first.update(in.internalNioBuffer(index, count));
            second.update(in.internalNioBuffer(index, count));
            length += count;
        }
    }

    long value() {
        return length == 0 ? 0 : first.getValue() << 32 | second.getValue();
    }

    long length() {
        return length;
    }
}
