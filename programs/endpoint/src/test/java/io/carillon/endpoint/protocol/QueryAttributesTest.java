// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.endpoint.protocol;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class QueryAttributesTest {
    private static final byte[] TEXT = "DO 1".getBytes(StandardCharsets.US_ASCII);

    private static byte[] bytes(final String digits) {
        return HexFormat.of().parseHex(digits.replace(" ", ""));
    }

    /** Count, sets, NULLs, the flag for types, the types with their names, and the values. */
    @ParameterizedTest
    @ValueSource(strings = {"00 01", "fc0000 01", "01 01 00 01 fe00 0161 024142",
        "03 01 02 01 0880 0161 0600 0162 0c00 00 0102030405060708 04ea070101"})
    void theTextIsFoundBehindTheList(final String list) {
        final ByteBuf query = Unpooled.buffer().writeZero(3).writeBytes(QueryAttributes.query(bytes(list), TEXT)).skipBytes(3);
        assertArrayEquals(bytes(list), QueryAttributes.read(query));
        assertArrayEquals(Packets.command(CommandType.QUERY, TEXT), QueryAttributes.without(bytes(list), query));
        assertEquals(3, query.readerIndex());
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "00 02", "fb 01", "fd000001 01", "01 01 00 00", "01 01 00 01 fe00 0161 09", "01 01 00 01 0d00 00 ea07",
        "01 01 00 01 0101 00 07"})
    void aListThatServersMayReadOtherwiseHidesTheText(final String list) {
        assertNull(QueryAttributes.read(QueryAttributes.query(bytes(list), TEXT)));
    }
}
