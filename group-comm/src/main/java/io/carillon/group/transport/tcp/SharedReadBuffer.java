// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.group.transport.tcp;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.Unpooled;
import io.netty.channel.DefaultMaxMessagesRecvByteBufAllocator;
import java.nio.ByteBuffer;

/**
 * One buffer into which all connections in the clear read, since each is done with its bytes before the next reads. Netty's own choice
 * comes from a pool for every read, and shrinks until frames straddle reads.
 *
 * <p><b>Threading:</b> the loop's thread.
 */
final class SharedReadBuffer extends DefaultMaxMessagesRecvByteBufAllocator {
    private static final int LENGTH = 64 << 10;
    private static final int READS_IN_A_ROW = 16;

    /** Of the JDK, so that it needs no release. */
    private final ByteBuf shared = Unpooled.wrappedBuffer(ByteBuffer.allocateDirect(LENGTH));

    SharedReadBuffer() {
        super(READS_IN_A_ROW);
    }

    @Override
    public ExtendedHandle newHandle() {
        return new MaxMessageHandle() {
            @Override
            public int guess() {
                return LENGTH;
            }

            @Override
            public ByteBuf allocate(final ByteBufAllocator allocator) {
                return shared.refCnt() == 1 ? shared.clear().retain() : super.allocate(allocator);
            }
        };
    }
}
