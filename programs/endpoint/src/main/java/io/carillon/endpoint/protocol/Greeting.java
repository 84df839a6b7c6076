// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.endpoint.protocol;

import io.netty.buffer.ByteBuf;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A server's first packet.
 *
 * @param version text, also of a client's first look at whom it talks to.
 * @param connection number by which the server knows the connection.
 * @param scramble what the answer to the password is made with, 20 bytes.
 */
public record Greeting(String version, int connection, byte[] scramble, int capabilities, int extendedCapabilities, int charset,
    int status) {
    public static final int PROTOCOL = 10;
    public static final int SCRAMBLE_LENGTH = 20;
    private static final int SCRAMBLE_FIRST = 8;
    private static final int FILLER = 6;
    /** MariaDB 10 puts a version for old replicas before its own. */
    private static final Pattern VERSION = Pattern.compile("(?:5\\.5\\.5-)?(\\d{1,4})\\.(\\d{1,4})");

    /** Reads the payload at the reader's index; {@link IndexOutOfBoundsException} where it is none. */
    public static Greeting read(final ByteBuf payload) {
        final int protocol = payload.readUnsignedByte();
        if (protocol != PROTOCOL) {
            throw new IndexOutOfBoundsException("a greeting of protocol " + protocol);
        }
        final String version = new String(Packets.readToZero(payload), java.nio.charset.StandardCharsets.UTF_8);
        final int connection = payload.readIntLE();
        final byte[] scramble = new byte[SCRAMBLE_LENGTH];
        payload.readBytes(scramble, 0, SCRAMBLE_FIRST).skipBytes(1);
        final int low = payload.readUnsignedShortLE();
        final int charset = payload.readUnsignedByte();
        final int status = payload.readUnsignedShortLE();
        final int high = payload.readUnsignedShortLE();
        payload.skipBytes(1 + FILLER);
        final int extended = payload.readIntLE();
        payload.readBytes(scramble, SCRAMBLE_FIRST, SCRAMBLE_LENGTH - SCRAMBLE_FIRST);
        return new Greeting(version, connection, scramble, low | high << 16, extended, charset, status);
    }

    /** MariaDB leaves this capability out, to say that it has extended ones. */
    public boolean isOfMysql() {
        return (capabilities & Capability.CLIENT_MYSQL) != 0 && !version.contains("MariaDB");
    }

    /** Tells whether the server's version is that one, or a later one. */
    public boolean isAtLeast(final int major, final int minor) {
        final Matcher its = VERSION.matcher(version);
        return its.lookingAt() && (Integer.parseInt(its.group(1)) > major
            || Integer.parseInt(its.group(1)) == major && Integer.parseInt(its.group(2)) >= minor);
    }

    /** Changes what the whole packet {@code greeting}, whose header is at its reader's index, offers. */
    public static void offer(final ByteBuf greeting, final int capabilities, final int extendedCapabilities) {
        final int versionAt = greeting.readerIndex() + Packets.HEADER_LENGTH + 1;
        final int lowAt = greeting.indexOf(versionAt, greeting.writerIndex(), (byte) 0) + 1 + Integer.BYTES + SCRAMBLE_FIRST + 1;
        greeting.setShortLE(lowAt, capabilities);
        greeting.setShortLE(lowAt + 5, capabilities >>> 16);
        greeting.setIntLE(lowAt + 7 + 1 + FILLER, extendedCapabilities);
    }
}
