// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.endpoint.state;

import io.carillon.endpoint.command.Command;
import io.carillon.endpoint.protocol.CommandType;
import io.carillon.endpoint.protocol.Packets;
import io.carillon.endpoint.sql.SqlEffect;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/** Texts of statements. */
public final class Texts {
    /** In an execution: behind the command, the statement's number, flags and a count. */
    private static final int NULLS_OFFSET = Packets.HEADER_LENGTH + 10;
    private static final int TYPE_VARCHAR = 15;
    /** This one and all above are sent as texts. */
    private static final int TYPE_TINY_BLOB = 249;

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

    /** The first of an execution's {@code count} parameters if that is a short text, else {@link SqlEffect#UNKNOWN}. */
    static String firstParameter(final Command command, final int count) {
        final byte[] packet = command.packet;
        final int hasTypesAt = NULLS_OFFSET + (count + 7) / 8;
        if (command.type != CommandType.STMT_EXECUTE || packet == null || packet.length <= hasTypesAt + 1
            || (packet[NULLS_OFFSET] & 1) != 0) {
            return SqlEffect.UNKNOWN;
        }
        final boolean hasTypes = packet[hasTypesAt] != 0;
        final int type = packet[hasTypesAt + 1] & 0xFF;
        final int at = hasTypesAt + 1 + (hasTypes ? 2 * count : 0);
        final int length = at < packet.length ? packet[at] : -1;
        return hasTypes && type != TYPE_VARCHAR && type < TYPE_TINY_BLOB || length < 0 || at + length >= packet.length ? SqlEffect.UNKNOWN
            : new String(packet, at + 1, length, StandardCharsets.ISO_8859_1);
    }

    public static String hexadecimal(final byte[] bytes, final String charset) {
        return "_" + charset + " X'" + HexFormat.of().formatHex(bytes) + "'";
    }
}
