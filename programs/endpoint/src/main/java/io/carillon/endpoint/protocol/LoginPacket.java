// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.endpoint.protocol;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import java.nio.charset.StandardCharsets;

/**
 * A client's answer to the greeting.
 *
 * @param proof what the password was made to, by {@code plugin}.
 * @param database empty: none.
 * @param attributes about the client's program, as sent; empty: none.
 */
public record LoginPacket(int capabilities, int packetMax, int charset, int extendedCapabilities, byte[] user, byte[] proof,
    byte[] database, String plugin, byte[] attributes) {
    /** Length of the beginning that a client sends alone when it wants TLS first. */
    public static final int TLS_REQUEST_LENGTH = 32;
    private static final int RESERVED = 19;
    private static final int UTF8 = 33;
    private static final byte[] NONE = {};

    /** Reads the payload at the reader's index. {@link IndexOutOfBoundsException} where it is none. */
    public static LoginPacket read(final ByteBuf payload) {
        final int capabilities = payload.readIntLE();
        final int packetMax = payload.readIntLE();
        final int charset = payload.readUnsignedByte();
        payload.skipBytes(RESERVED);
        final int extended = payload.readIntLE();
        final byte[] user = Packets.readToZero(payload);
        final byte[] proof;
        if ((capabilities & Capability.PLUGIN_AUTH_LENENC) != 0) {
            proof = Packets.readBytes(payload);
        } else if ((capabilities & Capability.SECURE_CONNECTION) != 0) {
            proof = new byte[payload.readUnsignedByte()];
            payload.readBytes(proof);
        } else {
            proof = Packets.readToZero(payload);
        }
        final byte[] database = (capabilities & Capability.CONNECT_WITH_DB) != 0 ? Packets.readToZero(payload) : NONE;
        final String plugin = (capabilities & Capability.PLUGIN_AUTH) != 0 && payload.isReadable()
            ? new String(Packets.readToZero(payload), StandardCharsets.US_ASCII) : "";
        final byte[] attributes = new byte[payload.readableBytes()];
        payload.readBytes(attributes);
        return new LoginPacket(capabilities, packetMax, charset, extended, user, proof, database, plugin, attributes);
    }

    /** Tells whether the payload at the reader's index has the layout from before MySQL 4.1. */
    public static boolean isBefore41(final ByteBuf payload) {
        return (payload.getShortLE(payload.readerIndex()) & Capability.PROTOCOL_41) == 0;
    }

    /**
     * Reads a login of that layout without password and schema, which HAProxy's {@code mysql-check} sends, and gives it today's layout.
     * {@link IndexOutOfBoundsException} where the payload is anything else.
     */
    public static LoginPacket readBefore41(final ByteBuf payload) {
        payload.skipBytes(Short.BYTES);
        final int packetMax = payload.readUnsignedMediumLE();
        final byte[] user = Packets.readToZero(payload);
        if (payload.readByte() != 0 || payload.isReadable()) {
            throw new IndexOutOfBoundsException("a login from before MySQL 4.1 with a password or a schema");
        }
        return new LoginPacket(Capability.PROTOCOL_41 | Capability.SECURE_CONNECTION, packetMax, UTF8, 0, user, NONE, NONE, "", NONE);
    }

    /** The same with another answer, for another server. */
    public LoginPacket with(final int newCapabilities, final String newPlugin, final byte[] newProof, final byte[] newDatabase) {
        final int schema = newDatabase.length == 0 ? newCapabilities & ~Capability.CONNECT_WITH_DB
            : newCapabilities | Capability.CONNECT_WITH_DB;
        return new LoginPacket(schema, packetMax, charset, extendedCapabilities, user, newProof, newDatabase, newPlugin, attributes);
    }

    /**
     * The same without the capabilities that a server would grant, but whose packets the endpoint could not follow. Some clients claim
     * query attributes to any server, and send them only if they were {@code offered}.
     */
    public LoginPacket forServer(final int offered) {
        return new LoginPacket(capabilities & ~Capability.NOT_PASSED_ON & (offered | ~Capability.QUERY_ATTRIBUTES), packetMax, charset,
            extendedCapabilities & Capability.EXTENDED_OFFERED, user, proof, database, plugin, attributes);
    }

    /** The packet that asks for TLS before this one. */
    public ByteBuf encodeTlsRequest(final ByteBufAllocator allocator) {
        final ByteBuf out = encode(allocator, 1).writerIndex(Packets.HEADER_LENGTH + TLS_REQUEST_LENGTH);
        Packets.end(out, 0);
        return out;
    }

    /** The whole packet. */
    public ByteBuf encode(final ByteBufAllocator allocator, final int sequence) {
        final ByteBuf out = allocator.buffer(TLS_REQUEST_LENGTH + user.length + proof.length + database.length + attributes.length + 64);
        final int start = Packets.begin(out, sequence);
        out.writeIntLE(capabilities).writeIntLE(packetMax).writeByte(charset).writeZero(RESERVED).writeIntLE(extendedCapabilities)
            .writeBytes(user).writeByte(0);
        if ((capabilities & Capability.PLUGIN_AUTH_LENENC) != 0) {
            Packets.writeBytes(out, proof);
        } else if ((capabilities & Capability.SECURE_CONNECTION) != 0) {
            out.writeByte(proof.length).writeBytes(proof);
        } else {
            out.writeBytes(proof).writeByte(0);
        }
        if ((capabilities & Capability.CONNECT_WITH_DB) != 0) {
            out.writeBytes(database).writeByte(0);
        }
        if ((capabilities & Capability.PLUGIN_AUTH) != 0) {
            out.writeCharSequence(plugin, StandardCharsets.US_ASCII);
            out.writeByte(0);
        }
        out.writeBytes(attributes);
        Packets.end(out, start);
        return out;
    }

    /** Name of the user, for people and comparisons. */
    public String userName() {
        return new String(user, StandardCharsets.UTF_8);
    }
}
