// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.endpoint.session;

import io.carillon.endpoint.command.ServerConnection;
import io.carillon.endpoint.login.Credentials;
import io.carillon.endpoint.login.LoginGate;
import io.carillon.endpoint.login.Sha2Password;
import io.carillon.endpoint.protocol.Capability;
import io.carillon.endpoint.protocol.CommandType;
import io.carillon.endpoint.protocol.ErrorPacket;
import io.carillon.endpoint.protocol.Greeting;
import io.carillon.endpoint.protocol.LoginPacket;
import io.carillon.endpoint.protocol.Packets;
import io.carillon.endpoint.protocol.ServerStatus;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.buffer.UnpooledByteBufAllocator;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.channels.Channels;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.Map;
import java.util.StringJoiner;
import java.util.concurrent.ThreadLocalRandom;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** A client's connection at a {@link MockServer}, on a thread of its own. */
final class MockConnection {
    static final String SYSTEM_USER = "mysql";
    private static final int OFFERED = Capability.CLIENT_MYSQL | Capability.FOUND_ROWS | Capability.CONNECT_WITH_DB | Capability.COMPRESS
        | Capability.LOCAL_FILES | Capability.PROTOCOL_41 | Capability.SSL | Capability.SECURE_CONNECTION | Capability.MULTI_STATEMENTS
        | Capability.MULTI_RESULTS | Capability.PS_MULTI_RESULTS | Capability.PLUGIN_AUTH | Capability.CONNECT_ATTRS
        | Capability.PLUGIN_AUTH_LENENC | Capability.SESSION_TRACK | Capability.DEPRECATE_EOF;
    private static final Pattern ACCOUNT = Pattern.compile("SELECT Priv FROM mysql\\.global_priv WHERE User = _utf8mb4 X'([0-9a-f]*)'");
    private static final int TYPE_STRING = 253;

    /** A statement that was prepared here. */
    private static final class Prepared {
        final String text;
        final int parameters;
        boolean hasTypes;

        Prepared(final String text) {
            this.text = text;
            parameters = (int) text.chars().filter(one -> one == '?').count();
        }
    }

    /** By which the server knows it. */
    final int id;
    private final MockServer server;
    private final SocketChannel channel;
    private final InputStream in;
    private final Map<Integer, Prepared> statements = new HashMap<>();
    private final byte[] scramble = new byte[Greeting.SCRAMBLE_LENGTH];
    private ByteBuf out = Unpooled.buffer();
    private int sequence = -1;
    private int capabilities;
    private int status = ServerStatus.AUTOCOMMIT;
    private ByteBuf changes = Unpooled.buffer();
    private String user = "";
    private int numbers;
    private boolean isBinary;

    MockConnection(final MockServer server, final SocketChannel channel, final int id) {
        this.server = server;
        this.channel = channel;
        this.id = id;
        numbers = id;
        in = Channels.newInputStream(channel);
        for (int i = 0; i < scramble.length; i++) {
            scramble[i] = (byte) ThreadLocalRandom.current().nextInt(1, 128);
        }
    }

    /** Until one side leaves. */
    void serve() throws IOException {
        final MockAnswer greeting = server.answerTo(MockServer.GREETING);
        if (greeting != null) {
            greeting.give(this);
        }
        greet();
        flush();
        final ByteBuf first = read();
        final boolean isLogin = first != null && first.readableBytes() >= LoginPacket.TLS_REQUEST_LENGTH; // else the client takes its leave
        if (!isLogin || !logIn(LoginPacket.read(first))) {
            return;
        }
        for (ByteBuf command = read(); command != null; command = read()) {
            final int type = command.readUnsignedByte();
            if (type == CommandType.QUIT) {
                return;
            }
            command(type, command);
            flush();
        }
    }

    /** Says nothing until the other side leaves. */
    void fallSilent() throws IOException {
        in.transferTo(OutputStream.nullOutputStream());
    }

    /** The other side can read the end when this returns. A mere close takes effect only once the thread that reads here has woken. */
    synchronized void close() {
        try (channel) {
            if (channel.isOpen()) {
                channel.shutdownOutput();
            }
        } catch (final IOException e) {
            throw new AssertionError(e);
        }
    }

    // ---- packets

    /** The next packet's payload; null: the client has left. */
    private @Nullable ByteBuf read() throws IOException {
        byte[] header = in.readNBytes(Packets.HEADER_LENGTH);
        if (Arrays.equals(header, "PROX".getBytes(StandardCharsets.US_ASCII))) {
            int one = in.read();
            while (one != '\n' && one >= 0) {
                one = in.read();
            }
            header = in.readNBytes(Packets.HEADER_LENGTH);
        }
        if (header.length < Packets.HEADER_LENGTH) {
            return null;
        }
        sequence = header[Packets.SEQUENCE_OFFSET] & 0xFF;
        final int length = Packets.payloadLength(Unpooled.wrappedBuffer(header), 0);
        final byte[] payload = in.readNBytes(length);
        return payload.length < length ? null : Unpooled.wrappedBuffer(payload);
    }

    private int begin() {
        return Packets.begin(out, ++sequence & 0xFF);
    }

    private void end(final int start) {
        Packets.end(out, start);
    }

    /** Sends what was written. */
    void flush() throws IOException {
        final ByteBuf all = out;
        out = Unpooled.buffer();
        while (all.isReadable()) {
            all.readBytes(channel, server.writesBytes ? 1 : all.readableBytes());
        }
    }

    void ok(final long affectedRows, final long insertId) {
        ok(0, affectedRows, insertId);
    }

    private void ok(final int header, final long affectedRows, final long insertId) {
        final int start = begin();
        final boolean hasChanges = changes.isReadable() && (capabilities & Capability.SESSION_TRACK) != 0;
        out.writeByte(header);
        Packets.writeNumber(out, affectedRows);
        Packets.writeNumber(out, insertId);
        out.writeShortLE(status | (hasChanges ? ServerStatus.SESSION_STATE_CHANGED : 0)).writeShortLE(0);
        if (hasChanges) {
            Packets.writeText(out, "");
            Packets.writeNumber(out, changes.readableBytes());
            out.writeBytes(changes);
            changes = Unpooled.buffer();
        }
        end(start);
    }

    void error(final int code) {
        error(code, "as the test says");
    }

    void error(final int code, final String message) {
        if (code == ErrorPacket.DEADLOCK) {
            status &= ~ServerStatus.IN_TRANSACTION;
        }
        final String state = code == ErrorPacket.DEADLOCK ? "40001" : code == ErrorPacket.ACCESS_DENIED ? "28000" : "HY000";
        final ByteBuf error = new ErrorPacket(code, sequence < 0 ? "" : state, message)
            .encode(UnpooledByteBufAllocator.DEFAULT, ++sequence & 0xFF);
        out.writeBytes(error);
        error.release();
    }

    void beginRows(final int columns) {
        final int start = begin();
        Packets.writeNumber(out, columns);
        end(start);
        definitions(columns);
    }

    private void definitions(final int columns) {
        for (int column = 0; column < columns; column++) {
            final int start = begin();
            for (final String text : new String[] {"def", "", "", "", "c" + column, ""}) {
                Packets.writeText(out, text);
            }
            out.writeByte(0x0C).writeShortLE(45).writeIntLE(100).writeByte(TYPE_STRING).writeShortLE(0).writeByte(0).writeShortLE(0);
            end(start);
        }
        if (columns > 0 && (capabilities & Capability.DEPRECATE_EOF) == 0) {
            endOfFile();
        }
    }

    private void endOfFile() {
        final int start = begin();
        out.writeByte(0xFE).writeShortLE(0).writeShortLE(status);
        end(start);
    }

    void row(final @Nullable String... values) {
        final int start = begin();
        if (isBinary) {
            out.writeZero(1 + (values.length + 9) / 8);
        }
        for (final String value : values) {
            if (value == null) {
                out.writeByte(0xFB);
            } else {
                Packets.writeText(out, value);
            }
        }
        end(start);
    }

    void endRows() {
        if ((capabilities & Capability.DEPRECATE_EOF) == 0) {
            endOfFile();
        } else {
            ok(0xFE, 0, 0);
        }
    }

    /** These bits are in what ends the next result. */
    void status(final int on, final int off) {
        status = status & ~off | on;
    }

    /** The next OK says so. */
    void tellsVariable(final String variable, final String value) {
        final ByteBuf entry = Unpooled.buffer();
        Packets.writeText(entry, variable);
        Packets.writeText(entry, value);
        tells(0, entry);
    }

    /** The next OK reports these statements as the transaction's characteristics. */
    void tellsCharacteristics(final String statements) {
        final ByteBuf entry = Unpooled.buffer();
        Packets.writeText(entry, statements);
        tells(4, entry);
    }

    private void tells(final int type, final ByteBuf entry) {
        changes.writeByte(type);
        Packets.writeNumber(changes, entry.readableBytes());
        changes.writeBytes(entry);
    }

    // ---- login

    private void greet() {
        final int start = begin();
        out.writeByte(Greeting.PROTOCOL).writeCharSequence(server.version, StandardCharsets.US_ASCII);
        out.writeByte(0).writeIntLE(id).writeBytes(scramble, 0, 8).writeByte(0).writeShortLE(OFFERED).writeByte(45).writeShortLE(status)
            .writeShortLE(OFFERED >>> 16).writeByte(scramble.length + 1).writeZero(6).writeIntLE(0).writeBytes(scramble, 8, 12).writeByte(0)
            .writeCharSequence(Credentials.NATIVE, StandardCharsets.US_ASCII);
        out.writeByte(0);
        end(start);
    }

    private boolean logIn(final LoginPacket login) throws IOException {
        capabilities = login.capabilities();
        server.capabilities = capabilities;
        user = login.userName();
        final String schema = new String(login.database(), StandardCharsets.UTF_8);
        if (!user.equals(SYSTEM_USER)) {
            server.receive(this, "login " + user + (schema.isEmpty() ? "" : " " + schema));
        }
        final MockAnswer its = server.answerTo(MockServer.LOGIN);
        if (its != null) {
            its.give(this);
        }
        return authenticate(login.plugin(), login.proof());
    }

    /** Judges a password, and asks for it where it was made for another plugin or scramble. */
    private boolean authenticate(final String plugin, final byte[] proof) throws IOException {
        final String wanted = server.plugins.getOrDefault(user, Credentials.NATIVE);
        byte[] answer = proof;
        if (!plugin.equals(wanted) && (capabilities & Capability.PLUGIN_AUTH) != 0) {
            final int start = begin();
            out.writeByte(0xFE).writeCharSequence(wanted, StandardCharsets.US_ASCII);
            out.writeByte(0).writeBytes(scramble).writeByte(0);
            end(start);
            flush();
            final ByteBuf packet = read();
            if (packet == null) {
                return false;
            }
            answer = new byte[packet.readableBytes()];
            packet.readBytes(answer);
        }
        final String password = user.equals(SYSTEM_USER) ? "" : server.passwords.get(user);
        final boolean isRight = password != null && (wanted.equals(Sha2Password.PLUGIN) ? asksForClearPassword(password)
            : Arrays.equals(answer, NativePassword.answer(password, scramble)));
        if (isRight) {
            ok(0, 0);
        } else {
            server.wrongPasswords.incrementAndGet();
            error(ErrorPacket.ACCESS_DENIED);
        }
        flush();
        return isRight;
    }

    /** As MariaDB's {@code caching_sha2_password} does at a Unix socket. */
    private boolean asksForClearPassword(final String password) throws IOException {
        final int start = begin();
        out.writeByte(1).writeByte(Sha2Password.FULL_AUTHENTICATION);
        end(start);
        flush();
        final ByteBuf packet = read();
        return packet != null && packet.toString(StandardCharsets.UTF_8).equals(password + '\0');
    }

    // ---- commands

    private void command(final int type, final ByteBuf in) throws IOException {
        isBinary = false;
        switch (type) {
            case CommandType.QUERY -> answer(text(in).replace(ServerConnection.WITHOUT_WAIT, ""), MockAnswer.ok());
            case CommandType.INIT_DB -> answer("USE " + text(in), MockAnswer.ok());
            case CommandType.SET_OPTION -> answer("OPTION " + in.readShortLE(), MockAnswer.ok());
            case CommandType.PING -> answer("PING", MockAnswer.ok());
            case CommandType.RESET_CONNECTION -> {
                statements.clear();
                answer("RESET", MockAnswer.ok());
            }
            case CommandType.CHANGE_USER -> changeUser(in);
            case CommandType.STMT_PREPARE -> prepare(text(in));
            case CommandType.STMT_EXECUTE -> execute(in);
            case CommandType.STMT_CLOSE -> {
                final Prepared closed = statements.remove(in.readIntLE());
                server.receive(this, "CLOSE " + (closed == null ? "?" : closed.text));
            }
            case CommandType.STMT_FETCH -> {
                final Prepared fetched = statements.get(in.readIntLE());
                isBinary = true;
                answer("FETCH " + (fetched == null ? "?" : fetched.text), MockConnection::endRows);
            }
            case CommandType.STMT_SEND_LONG_DATA -> server.receive(this, "LONG DATA");
            default -> throw new AssertionError("command " + type);
        }
    }

    private static String text(final ByteBuf in) {
        return in.toString(StandardCharsets.UTF_8);
    }

    private void answer(final String command, final MockAnswer usual) throws IOException {
        if (!user.equals(SYSTEM_USER)) {
            server.receive(this, command);
        }
        if (command.startsWith("BEGIN") || command.endsWith("AND CHAIN")) {
            status(ServerStatus.IN_TRANSACTION, 0);
        } else if (command.startsWith("COMMIT") || command.startsWith("ROLLBACK")) {
            status(0, ServerStatus.IN_TRANSACTION);
        }
        if (command.startsWith("USE ")) {
            final ByteBuf entry = Unpooled.buffer();
            Packets.writeText(entry, command.substring(4));
            tells(1, entry);
        }
        final MockAnswer its = server.answerTo(command);
        final Matcher account = ACCOUNT.matcher(command);
        if (its != null) {
            its.give(this);
        } else if (account.matches()) {
            account(new String(HexFormat.of().parseHex(account.group(1)), StandardCharsets.UTF_8));
        } else if (command.equals(LoginGate.ACCOUNT)) {
            MockAnswer.rows("CREATE USER `" + user + "`@`%`").give(this);
        } else if (command.startsWith("SELECT")) {
            MockAnswer.rows("1").give(this);
        } else {
            usual.give(this);
        }
    }

    /** As the server keeps it. */
    private void account(final String whose) throws IOException {
        final String password = server.passwords.get(whose);
        beginRows(1);
        if (password != null) {
            row("{\"access\":0,\"plugin\":\"" + server.plugins.getOrDefault(whose, Credentials.NATIVE) + "\",\"authentication_string\":\""
                + NativePassword.stored(password) + "\"}");
        }
        endRows();
    }

    private void changeUser(final ByteBuf in) throws IOException {
        final String before = user;
        user = new String(Packets.readToZero(in), StandardCharsets.UTF_8);
        final byte[] proof = new byte[in.readUnsignedByte()];
        in.readBytes(proof);
        final String schema = new String(Packets.readToZero(in), StandardCharsets.UTF_8);
        in.skipBytes(2);
        server.receive(this, "CHANGE USER " + user + (schema.isEmpty() ? "" : " " + schema));
        if (authenticate(new String(Packets.readToZero(in), StandardCharsets.US_ASCII), proof)) {
            statements.clear();
        } else {
            user = before;
        }
    }

    private void prepare(final String text) throws IOException {
        server.receive(this, "PREPARE " + text);
        final MockAnswer its = server.answerTo("PREPARE " + text);
        if (its != null) {
            numbers++; // a command that names the last prepared statement finds none
            its.give(this);
            return;
        }
        final Prepared prepared = new Prepared(text);
        statements.put(++numbers, prepared);
        final int columns = text.startsWith("SELECT") ? 1 : 0;
        final int start = begin();
        out.writeByte(0).writeIntLE(numbers).writeShortLE(columns).writeShortLE(prepared.parameters).writeByte(0).writeShortLE(0);
        end(start);
        definitions(prepared.parameters);
        definitions(columns);
    }

    /** Shows the values behind the text, so that they can be compared. */
    private void execute(final ByteBuf in) throws IOException {
        final int number = in.readIntLE();
        final Prepared prepared = statements.get(number == CommandType.LAST_PREPARED ? numbers : number);
        if (prepared == null) {
            server.receive(this, "EXECUTE ?");
            error(1243);
            return;
        }
        in.skipBytes(5);
        final StringJoiner values = new StringJoiner(", ", " [", "]");
        if (prepared.parameters > 0) {
            in.skipBytes((prepared.parameters + 7) / 8);
            if (in.readByte() != 0) {
                in.skipBytes(2 * prepared.parameters);
                prepared.hasTypes = true;
            }
            if (!prepared.hasTypes) {
                server.receive(this, "EXECUTE without types");
                error(1210);
                return;
            }
            for (int value = 0; value < prepared.parameters; value++) {
                values.add(Packets.readText(in));
            }
        }
        isBinary = true;
        final String shown = "EXECUTE " + prepared.text + (prepared.parameters > 0 ? values : "");
        answer(shown, prepared.text.startsWith("SELECT") ? MockAnswer.rows("1") : MockAnswer.ok());
    }
}
