// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.endpoint.state;

import io.carillon.endpoint.protocol.Packets;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/** Texts of statements. */
public final class Texts {
    private Texts() {
    }

    /** The text in a packet that begins with one byte for the command; null: it is not UTF-8, so another text would be sent for it. */
    static @Nullable String statement(final byte[] packet) {
        final int from = Packets.HEADER_LENGTH + 1;
        try {
            return StandardCharsets.UTF_8.newDecoder().decode(ByteBuffer.wrap(packet, from, packet.length - from)).toString();
        } catch (final CharacterCodingException e) {
            return null;
        }
    }

    /** A literal that reads the same in every sql_mode and character set. */
    static String quoted(final String value) {
        return value.indexOf('\\') < 0 && isAscii(value) ? "'" + value.replace("'", "''") + "'"
            : hexadecimal(value.getBytes(StandardCharsets.UTF_8), "utf8mb4");
    }

    /** Tells whether {@code word}, in small letters, is anywhere in a packet. */
    static boolean mentions(final byte[] packet, final String word) {
        return new String(packet, StandardCharsets.ISO_8859_1).toLowerCase(Locale.ROOT).contains(word);
    }

    static boolean isAscii(final String text) {
        return text.chars().allMatch(character -> character < 0x80);
    }

    /** A name in quotes. */
    public static String name(final String name) {
        return '`' + name.replace("`", "``") + '`';
    }

    public static String hexadecimal(final byte[] bytes, final String charset) {
        return "_" + charset + " X'" + HexFormat.of().formatHex(bytes) + "'";
    }
}
