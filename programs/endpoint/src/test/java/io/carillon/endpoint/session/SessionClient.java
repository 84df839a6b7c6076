// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.endpoint.session;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.carillon.endpoint.login.Credentials;
import io.carillon.endpoint.protocol.Capability;
import io.carillon.endpoint.protocol.CommandType;
import io.carillon.endpoint.protocol.ErrorPacket;
import io.carillon.endpoint.protocol.Greeting;
import io.carillon.endpoint.protocol.LoginPacket;
import io.carillon.endpoint.protocol.Packets;
import io.carillon.endpoint.protocol.ServerStatus;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.buffer.UnpooledByteBufAllocator;
import java.io.IOException;
import java.io.InputStream;
import java.net.SocketAddress;
import java.net.UnixDomainSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** An application's connection, byte by byte. It tells answers as short texts, and accepts no packet out of order. */
final class SessionClient implements AutoCloseable {
    static final String CLOSED = "closed";
    static final String CONFLICT = "error 1213 40001";
    static final String LOST = "error 1927 08S01";
    /** The session is lost, and its last statement may be committed. */
    static final String IN_DOUBT = "error 1927 08007";
    static final int MODERN = Capability.PROTOCOL_41 | Capability.SECURE_CONNECTION | Capability.PLUGIN_AUTH | Capability.MULTI_STATEMENTS
        | Capability.MULTI_RESULTS | Capability.DEPRECATE_EOF | Capability.SESSION_TRACK;
    /** As drivers were ten years ago. */
    static final int OLD = MODERN & ~Capability.DEPRECATE_EOF & ~Capability.SESSION_TRACK;
    private static final int TYPE_STRING = 253;

    /** Of the last error. */
    String message = "";
    /** Of the last OK. */
    int status;
    /** Of the greeting. */
    int id;
    private final SocketChannel channel;
    private final InputStream in;
    private int capabilities = MODERN;
    private int sequence = -1;
    private boolean isBinary;
    private boolean isOutOfOrder;
    private byte[] scramble = {};

    SessionClient(final Path socket) throws IOException {
        this(UnixDomainSocketAddress.of(socket));
    }

    SessionClient(final SocketAddress address) throws IOException {
        channel = SocketChannel.open(address);
        in = Channels.newInputStream(channel);
    }

    @Override
    public void close() throws IOException {
        channel.close();
    }

    /** Writes all at once. */
    void write(final ByteBuf bytes) throws IOException {
        write(ByteBufUtil.getBytes(bytes));
    }

    /** Writes as it is. */
    void write(final byte[] bytes) throws IOException {
        final ByteBuffer all = ByteBuffer.wrap(bytes);
        while (all.hasRemaining()) {
            channel.write(all);
        }
    }

    /** Says no more, and reads until the endpoint closes. */
    void readToEnd() throws IOException {
        channel.shutdownOutput();
        isOutOfOrder = true;
        ByteBuf packet = read();
        while (packet != null) {
            packet = read();
        }
    }

    // ---- login

    /** Reads the greeting; empty: it came, else what came in its place. */
    String greeting() throws IOException {
        final ByteBuf packet = read();
        if (packet == null) {
            return CLOSED;
        }
        if (packet.getUnsignedByte(0) == ErrorPacket.HEADER) {
            return error(packet);
        }
        final Greeting greeting = Greeting.read(packet);
        assertEquals(0, greeting.capabilities() & ~Capability.OFFERED);
        scramble = greeting.scramble();
        id = greeting.connection();
        return "";
    }

    /** Greeting and login. */
    String login(final String user, final String password, final String schema) throws IOException {
        final String greeting = greeting();
        return greeting.isEmpty() ? answerGreeting(user, password, schema) : greeting;
    }

    String login(final int withCapabilities) throws IOException {
        capabilities = withCapabilities;
        return login(SessionBed.USER, SessionBed.PASSWORD, "");
    }

    String answerGreeting(final String user, final String password, final String schema) throws IOException {
        write(loginPacket(user, password, schema));
        return judged(password);
    }

    byte[] loginPacket(final String user, final String password, final String schema) {
        final ByteBuf packet = new LoginPacket(capabilities | (schema.isEmpty() ? 0 : Capability.CONNECT_WITH_DB), 1 << 24, 45, 0,
            user.getBytes(StandardCharsets.UTF_8), NativePassword.answer(password, scramble), schema.getBytes(StandardCharsets.UTF_8),
            Credentials.NATIVE, new byte[0]).encode(UnpooledByteBufAllocator.DEFAULT, ++sequence);
        final byte[] bytes = ByteBufUtil.getBytes(packet);
        packet.release();
        return bytes;
    }

    /** Reads how a login went, and gives the password again where it is asked for. */
    String judged(final String password) throws IOException {
        while (true) {
            final ByteBuf packet = read();
            if (packet == null) {
                return CLOSED;
            }
            if (packet.getUnsignedByte(0) != 0xFE) {
                return packet.getUnsignedByte(0) == ErrorPacket.HEADER ? error(packet) : ok(packet);
            }
            packet.skipBytes(1);
            Packets.readToZero(packet);
            final byte[] its = new byte[Greeting.SCRAMBLE_LENGTH];
            packet.readBytes(its);
            final byte[] answer = NativePassword.answer(password, its);
            final ByteBuf out = Unpooled.buffer();
            final int start = Packets.begin(out, ++sequence);
            out.writeBytes(answer);
            Packets.end(out, start);
            write(ByteBufUtil.getBytes(out));
        }
    }

    /** Sends a payload within a login, and returns the payload that answers it. */
    ByteBuf exchange(final byte[] payload) throws IOException {
        write(Unpooled.buffer().writeMediumLE(payload.length).writeByte(++sequence).writeBytes(payload));
        return Objects.requireNonNull(read(), CLOSED);
    }

    /** COM_CHANGE_USER. */
    String changeUser(final String user, final String password) throws IOException {
        final byte[] proof = NativePassword.answer(password, scramble);
        final ByteBuf payload = Unpooled.buffer().writeBytes(user.getBytes(StandardCharsets.UTF_8)).writeByte(0).writeByte(proof.length)
            .writeBytes(proof).writeByte(0).writeShortLE(45);
        payload.writeCharSequence(Credentials.NATIVE, StandardCharsets.US_ASCII);
        payload.writeByte(0);
        send(CommandType.CHANGE_USER, payload);
        return judged(password);
    }

    // ---- commands

    static byte[] packet(final int type, final ByteBuf payload) {
        final ByteBuf out = Unpooled.buffer();
        final int start = Packets.begin(out, 0);
        out.writeByte(type).writeBytes(payload);
        Packets.end(out, start);
        return ByteBufUtil.getBytes(out);
    }

    static byte[] queryPacket(final String text) {
        return packet(CommandType.QUERY, Unpooled.copiedBuffer(text, StandardCharsets.UTF_8));
    }

    void send(final int type, final ByteBuf payload) throws IOException {
        write(packet(type, payload));
        sequence = 0;
        isBinary = false;
    }

    void send(final String statement) throws IOException {
        send(CommandType.QUERY, Unpooled.copiedBuffer(statement, StandardCharsets.UTF_8));
    }

    String query(final String statement) throws IOException {
        send(statement);
        return reply();
    }

    String command(final int type) throws IOException {
        send(type, Unpooled.EMPTY_BUFFER);
        return reply();
    }

    /** The number of the statement. */
    int prepare(final String statement) throws IOException {
        send(CommandType.STMT_PREPARE, Unpooled.copiedBuffer(statement, StandardCharsets.UTF_8));
        return prepared();
    }

    /** Tells whether {@code statement} is prepared, or gets an error. */
    boolean isPrepared(final String statement) throws IOException {
        send(CommandType.STMT_PREPARE, Unpooled.copiedBuffer(statement, StandardCharsets.UTF_8));
        final ByteBuf packet = read();
        final boolean isOk = packet.getByte(packet.readerIndex()) == 0;
        if (isOk) {
            prepared(packet);
        }
        return isOk;
    }

    int prepared() throws IOException {
        return prepared(read());
    }

    private int prepared(final ByteBuf packet) throws IOException {
        assertEquals(0, packet == null ? -1 : packet.readUnsignedByte());
        final int number = packet.readIntLE();
        final int columns = packet.readUnsignedShortLE();
        final int parameters = packet.readUnsignedShortLE();
        definitions(parameters);
        definitions(columns);
        return number;
    }

    static ByteBuf execution(final int statement, final boolean withTypes, final String... values) {
        final ByteBuf payload = Unpooled.buffer().writeIntLE(statement).writeByte(0).writeIntLE(1);
        if (values.length > 0) {
            payload.writeZero((values.length + 7) / 8).writeBoolean(withTypes);
            for (int i = 0; withTypes && i < values.length; i++) {
                payload.writeShortLE(TYPE_STRING);
            }
            for (final String value : values) {
                Packets.writeText(payload, value);
            }
        }
        return payload;
    }

    String execute(final int statement, final boolean withTypes, final String... values) throws IOException {
        send(CommandType.STMT_EXECUTE, execution(statement, withTypes, values));
        isBinary = true;
        return reply();
    }

    /** Prepares {@code statement} and executes it without waiting for its number. */
    void sendTogether(final String statement, final String... values) throws IOException {
        final ByteBuf text = Unpooled.copiedBuffer(statement, StandardCharsets.UTF_8);
        write(ByteBufUtil.getBytes(Unpooled.wrappedBuffer(packet(CommandType.STMT_PREPARE, text),
            packet(CommandType.STMT_EXECUTE, execution(CommandType.LAST_PREPARED, true, values)))));
        sequence = 0;
    }

    /** Sends them together. */
    void writeCommands(final byte[]... packets) throws IOException {
        write(Unpooled.wrappedBuffer(packets));
        sequence = 0;
    }

    /** The reply to the next of several commands that were sent together. */
    String nextReply() throws IOException {
        sequence = 0;
        return reply();
    }

    /** What the client sent had no number to go on from. */
    void nextReplyIsOutOfOrder() {
        isOutOfOrder = true;
    }

    // ---- answers

    /** The packet that ends the rows of a FETCH. */
    String endOfRows() throws IOException {
        final ByteBuf packet = read();
        return packet == null ? CLOSED : ok(packet);
    }

    /** The next reply: {@code ok}, {@code error CODE STATE}, rows in brackets, or {@link #CLOSED}; several results one after the other. */
    String reply() throws IOException {
        final ByteBuf first = read();
        if (first == null) {
            return CLOSED;
        }
        final String result = switch (first.getUnsignedByte(0)) {
            case 0 -> ok(first);
            case ErrorPacket.HEADER -> error(first);
            default -> rows((int) Packets.readNumber(first));
        };
        return (status & ServerStatus.MORE_RESULTS) != 0 && !result.contains("error") && !result.endsWith(CLOSED) ? result + " " + reply()
            : result;
    }

    private String rows(final int columns) throws IOException {
        definitions(columns);
        final List<String> rows = new ArrayList<>();
        while (true) {
            final ByteBuf packet = read();
            if (packet == null) {
                return rows + " " + CLOSED;
            }
            final int first = packet.getUnsignedByte(0);
            if (first == ErrorPacket.HEADER) {
                return rows + " " + error(packet);
            }
            if (first == 0xFE) {
                if ((capabilities & Capability.DEPRECATE_EOF) == 0) {
                    status = packet.getUnsignedShortLE(3);
                } else {
                    ok(packet);
                }
                return rows.toString();
            }
            if (isBinary) {
                packet.skipBytes(1 + (columns + 9) / 8);
            }
            rows.add(Packets.readText(packet));
        }
    }

    private void definitions(final int columns) throws IOException {
        final boolean hasEof = columns > 0 && (capabilities & Capability.DEPRECATE_EOF) == 0;
        for (int i = 0; i < columns + (hasEof ? 1 : 0); i++) {
            read();
        }
    }

    private String ok(final ByteBuf packet) {
        packet.skipBytes(1);
        final long rows = Packets.readNumber(packet);
        final long insertId = Packets.readNumber(packet);
        status = packet.readUnsignedShortLE();
        return "ok" + (rows == 0 ? "" : " rows " + rows) + (insertId == 0 ? "" : " id " + insertId);
    }

    private String error(final ByteBuf packet) {
        final ErrorPacket error = ErrorPacket.read(packet);
        message = error.message();
        return ("error " + error.code() + " " + error.state()).trim();
    }

    /** Null: the connection has ended. */
    private @Nullable ByteBuf read() throws IOException {
        try {
            final byte[] header = in.readNBytes(Packets.HEADER_LENGTH);
            if (header.length < Packets.HEADER_LENGTH) {
                return null;
            }
            final int its = header[Packets.SEQUENCE_OFFSET] & 0xFF;
            assertEquals(isOutOfOrder ? its : ++sequence & 0xFF, its, "the packet's sequence number");
            final int length = Packets.payloadLength(Unpooled.wrappedBuffer(header), 0);
            final byte[] payload = in.readNBytes(length);
            return payload.length < length ? null : Unpooled.wrappedBuffer(payload);
        } catch (final IOException e) {
            if (String.valueOf(e.getMessage()).contains("reset")) {
                return null;
            }
            throw e;
        }
    }
}
