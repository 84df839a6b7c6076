// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.endpoint.session;

import io.carillon.endpoint.command.ServerConnection;
import io.carillon.endpoint.login.Credentials;
import io.carillon.endpoint.login.LoginGate;
import io.carillon.endpoint.login.PasswordExchange;
import io.carillon.endpoint.login.Transport;
import io.carillon.endpoint.protocol.Capability;
import io.carillon.endpoint.protocol.CommandType;
import io.carillon.endpoint.protocol.ErrorPacket;
import io.carillon.endpoint.protocol.LoginPacket;
import io.carillon.endpoint.protocol.OkPacket;
import io.carillon.endpoint.protocol.Packets;
import io.carillon.endpoint.protocol.ServerKind;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.UnpooledByteBufAllocator;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntConsumer;
import org.jspecify.annotations.Nullable;

/**
 * A client's COM_CHANGE_USER. The client's answer belongs to the scramble of its login, which the present server may never have sent. So
 * the server is made to ask anew, and what the client then answers gives the credentials for other servers.
 *
 * <p><b>Threading:</b> the client's event loop.
 */
final class UserChange {
    private static final byte[] NONE = {};
    private static final ByteBufAllocator UNPOOLED = new UnpooledByteBufAllocator(false);

    private final LoginPacket login;
    private final Transport transport;
    private final int charset;
    private final ServerKind kind;
    private final IntConsumer awaitAnswer;
    private final PasswordExchange exchange = new PasswordExchange();
    private int clientSequence;
    private int serverSequence;

    /** Reads the whole command; {@link IndexOutOfBoundsException} where it is none. {@code present} are those of its session. */
    private UserChange(final ByteBuf command, final Credentials present, final IntConsumer awaitAnswer) {
        this.awaitAnswer = awaitAnswer;
        kind = present.kind;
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
        exchange.begun(login);
    }

    /**
     * Reads the command of a client. Null: the client is refused, and {@code command} released. {@code awaitAnswer} gets the number of
     * each packet that the client has to answer.
     */
    static @Nullable UserChange begin(final ClientSession session, final ByteBuf command, final boolean isWhole,
        final IntConsumer awaitAnswer) {
        try {
            if (!isWhole) {
                throw new IndexOutOfBoundsException("longer than any name and password");
            }
            final UserChange change = new UserChange(command, session.credentials(), awaitAnswer);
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

    /**
     * Takes a whole {@code packet} of the server's answer. The endpoint leaves packets out and adds others, so each side has its own
     * numbers.
     */
    void fromServer(final ClientSession session, final ByteBuf packet) {
        serverSequence = packet.getUnsignedByte(packet.readerIndex() + Packets.SEQUENCE_OFFSET);
        final ByteBuf payload = packet.slice(packet.readerIndex() + Packets.HEADER_LENGTH, packet.readableBytes() - Packets.HEADER_LENGTH);
        final int first = payload.isReadable() ? payload.getUnsignedByte(0) : OkPacket.END_HEADER;
        final boolean isLast = first == OkPacket.HEADER || first == ErrorPacket.HEADER;
        final PasswordExchange.Step step = isLast ? PasswordExchange.Step.NOTICE : exchange.fromServer(payload, kind);
        if (step != PasswordExchange.Step.REPORT) {
            toClient(session, ByteBufUtil.getBytes(payload), step == PasswordExchange.Step.QUESTION);
        }
    }

    private void toClient(final ClientSession session, final byte[] payload, final boolean asks) {
        session.channel().write(Packets.of(session.channel().alloc(), ++clientSequence, payload), session.channel().voidPromise());
        if (asks) {
            awaitAnswer.accept(clientSequence);
        }
    }

    /** Takes the client's whole {@code packet} that answers a question. */
    void fromClient(final ClientSession session, final ByteBuf packet) {
        clientSequence++;
        final byte[] answer = ByteBufUtil.getBytes(packet.skipBytes(Packets.HEADER_LENGTH));
        exchange.answered(answer);
        if (!exchange.isEncrypted(transport)) {
            toServer(session, answer);
            return;
        }
        final CompletableFuture<?> _ = exchange.decrypt(answer).whenCompleteAsync((reply, failure) -> {
            if (reply == null) {
                session.endAsServerDid(ByteBufUtil.getBytes(LoginGate.denied(login.userName(), PasswordExchange.OTHER_KEY)
                    .encode(UNPOOLED, clientSequence + 1)));
            } else if (reply.isForClient()) {
                toClient(session, reply.payload(), true);
                session.channel().flush();
            } else {
                toServer(session, reply.payload());
            }
        }, session.loop());
    }

    /** {@code payload} may be a password, and is overwritten. */
    private void toServer(final ClientSession session, final byte[] payload) {
        final ServerConnection server = session.serverOrNull();
        if (server != null && !server.isClosed() && !server.open().isEmpty()) {
            server.link().write(Packets.of(session.channel().alloc(), serverSequence + 1, payload));
            server.link().flush();
        }
        Arrays.fill(payload, (byte) 0);
    }

    /** For other servers, once this one has agreed. */
    Credentials credentials() {
        return exchange.credentials(login, transport, kind);
    }

    /** The server has agreed. The client's commands wait until it is clear which account it has chosen. */
    void admit(final ClientSession session) {
        final ServerConnection server = session.server();
        final Credentials credentials = session.credentials();
        final int turn = session.hold(SessionPhase.CHANGING_USER);
        if (kind == ServerKind.MYSQL) {
            LoginGate.readName(server, name -> {
                credentials.keepAccount(name);
                resume(session, turn);
            });
            return;
        }
        LoginGate.readAccount(server, account -> {
            final ErrorPacket refusal = server.mapsSystemUsers ? LoginGate.refusal(login.userName(), account) : null;
            if (refusal != null) {
                session.end(refusal.message());
            } else {
                LoginGate.keepAccount(server, credentials, exchange, account, session.sessions().saltedPasswords(),
                    () -> resume(session, turn));
            }
        });
    }

    private void resume(final ClientSession session, final int turn) {
        if (session.isTurn(turn)) {
            session.sessions().log().loggedIn(session.credentials(), exchange.plugin());
            session.resume();
        }
    }
}
