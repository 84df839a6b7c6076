// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.endpoint.session;

import io.carillon.endpoint.login.Credentials;
import io.carillon.endpoint.login.LoginGate;
import io.carillon.endpoint.login.Transport;
import io.carillon.endpoint.protocol.Capability;
import io.carillon.endpoint.protocol.CommandType;
import io.carillon.endpoint.protocol.Greeting;
import io.carillon.endpoint.protocol.LoginPacket;
import io.carillon.endpoint.protocol.OkPacket;
import io.carillon.endpoint.protocol.Packets;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;

/**
 * A client's COM_CHANGE_USER. The client's answer belongs to the scramble of its login, which the present server may never have sent. So
 * the server is made to ask anew, and what the client then answers gives the credentials for other servers.
 *
 * <p><b>Threading:</b> the client's event loop.
 */
final class UserChange {
    private static final byte[] NONE = {};

    private final LoginPacket login;
    private final Transport transport;
    private final int charset;
    private byte[] scramble = NONE;
    private byte[] proof = NONE;
    private String plugin = "";

    /** Reads the whole command; {@link IndexOutOfBoundsException} where it is none. {@code present} are those of its session. */
    UserChange(final ByteBuf command, final Credentials present) {
        final LoginPacket before = present.login;
        transport = present.transport;
        final int begun = Packets.HEADER_LENGTH + 1;
        final ByteBuf in = command.slice(command.readerIndex() + begun, command.readableBytes() - begun);
        final byte[] user = Packets.readToZero(in);
        if ((before.capabilities() & Capability.SECURE_CONNECTION) != 0) {
            in.skipBytes(in.readUnsignedByte());
        } else {
            Packets.readToZero(in);
        }
        final byte[] schema = Packets.readToZero(in);
        charset = in.isReadable() ? in.readUnsignedShortLE() : before.charset();
        if (in.isReadable()) {
            Packets.readToZero(in); // the plugin of an answer that is not used
        }
        final byte[] attributes = new byte[in.readableBytes()];
        in.readBytes(attributes);
        login = new LoginPacket(before.capabilities(), before.packetMax(), charset & 0xFF, before.extendedCapabilities(), user, NONE, NONE,
            ClientLogin.ASKS_ANEW, attributes).with(before.capabilities(), ClientLogin.ASKS_ANEW, NONE, schema);
    }

    /** Reads the command of a client. Null: the client is refused, and {@code command} released. */
    static @Nullable UserChange begin(final ClientSession session, final ByteBuf command, final boolean isWhole) {
        try {
            if (!isWhole) {
                throw new IndexOutOfBoundsException("longer than any name and password");
            }
            final UserChange change = new UserChange(command, session.credentials());
            if (!LoginGate.namesEndpoint(change.login, session.sessions().settings().systemUser())) {
                return change;
            }
            if (session.channel().isWritable()) {
                session.owe(LoginGate.denied(change.login.userName(), ""), true);
            } else {
                session.breakOff("its client does not read the refusals of its COM_CHANGE_USER"); // no server holds these back
                session.channel().close();
            }
        } catch (final IndexOutOfBoundsException e) {
            session.end("it sent a COM_CHANGE_USER that cannot be read");
        }
        command.release();
        return null;
    }

    /** What the server gets for {@code command}, which it takes over. */
    ByteBuf forServer(final ByteBuf command, final ByteBufAllocator allocator) {
        if ((login.capabilities() & Capability.PLUGIN_AUTH) == 0) {
            return command; // such a client cannot be asked anew
        }
        command.release();
        final ByteBuf out = allocator.buffer(64 + login.user().length + login.database().length + login.attributes().length);
        final int start = Packets.begin(out, 0);
        out.writeByte(CommandType.CHANGE_USER).writeBytes(login.user()).writeByte(0).writeByte(0).writeBytes(login.database()).writeByte(0)
            .writeShortLE(charset).writeCharSequence(login.plugin(), StandardCharsets.US_ASCII);
        out.writeByte(0).writeBytes(login.attributes());
        Packets.end(out, start);
        return out;
    }

    /** The server wants a password by some plugin: {@code packet} has a header. */
    void asked(final ByteBuf packet) {
        packet.skipBytes(Packets.HEADER_LENGTH);
        if (packet.readableBytes() > 1 && packet.readUnsignedByte() == OkPacket.END_HEADER) {
            plugin = new String(Packets.readToZero(packet), StandardCharsets.US_ASCII);
            scramble = new byte[Math.min(packet.readableBytes(), Greeting.SCRAMBLE_LENGTH)];
            packet.readBytes(scramble);
        }
    }

    /** The client's answer to that, with a header. */
    void answered(final ByteBuf packet) {
        packet.skipBytes(Packets.HEADER_LENGTH);
        proof = new byte[packet.readableBytes()];
        packet.readBytes(proof);
    }

    /** The server has agreed. The client's commands wait until it is clear that it did not mean the endpoint. */
    void admit(final ClientSession session) {
        if (!session.server().mapsSystemUsers) {
            return;
        }
        final int turn = session.hold(SessionPhase.CHANGING_USER);
        LoginGate.judgeAccount(session.server(), login.userName(), refusal -> {
            if (refusal != null) {
                session.end(refusal.message());
            } else if (session.isTurn(turn)) {
                session.resume();
            }
        });
    }

    /** For other servers, once this one has agreed. */
    Credentials credentials() {
        final boolean isNative = Credentials.NATIVE.equals(plugin);
        return new Credentials(login, transport, scramble, isNative ? proof : NONE, isNative);
    }
}
