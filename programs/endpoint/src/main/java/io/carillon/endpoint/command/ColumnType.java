// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.endpoint.command;

import io.netty.buffer.ByteBuf;

/** The type of a result's column, by its number in the protocol. */
public record ColumnType(int code, boolean isUnsigned) {
    /** From the type to the end of a definition: type, flags, decimals and a filler. */
    private static final int TAIL_LENGTH = 6;
    private static final int UNSIGNED = 32;

    static ColumnType of(final ByteBuf definition) {
        final int at = definition.writerIndex() - TAIL_LENGTH;
        return new ColumnType(definition.getUnsignedByte(at), (definition.getUnsignedShortLE(at + 1) & UNSIGNED) != 0);
    }
}
