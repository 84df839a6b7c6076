// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.endpoint.command;

import io.carillon.endpoint.link.ServerLink;
import io.carillon.endpoint.protocol.Capability;
import io.carillon.endpoint.protocol.CommandType;
import io.carillon.endpoint.protocol.ErrorPacket;
import io.carillon.endpoint.protocol.MalformedPacketException;
import io.carillon.endpoint.protocol.OkPacket;
import io.carillon.endpoint.protocol.Packets;
import io.carillon.endpoint.protocol.QueryAttributes;
import io.carillon.endpoint.protocol.ReplyReader;
import io.carillon.endpoint.protocol.ServerKind;
import io.carillon.endpoint.protocol.SessionChanges;
import io.carillon.endpoint.sql.SqlFacts;
import io.carillon.endpoint.sql.SqlTraits;
import io.carillon.wsrep.ClusterMember;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A session at a server, as long as it lasts: sends commands, and gives each answer to whom it is for. First come the packets of a login,
 * one by one.
 *
 * <p><b>Threading:</b> the client's event loop.
 */
public final class ServerConnection extends ChannelInboundHandlerAdapter implements ReplyReader.Replies {
    /** Takes what a server sends before its session is ready. */
    public interface Login {
        /** A whole packet, with its header; valid during the call. */
        void packet(ServerConnection from, ByteBuf in);

        void failed(ServerConnection from, String why);
    }

    /** Takes the answers to the client's commands. The methods are as those of {@link ReplyReader.Replies}. */
    public interface Client {
        @Nullable ByteBuf ok(Command command, OkPacket ok, int sequence);

        @Nullable ByteBuf error(Command command, ByteBuf in, int packet, int payloadLength);

        int prepared(Command command, int statement, int columns, int parameters);

        void awaitsClient(Command command, int sequence);

        void data(Command command, ByteBuf in, int index, int length, int bodyLength);

        void answered(Command command);

        /** The endpoint is about to send {@code query} to {@code server}, which displaces what the client's statements left there. */
        default void beforeOwnQuery(final ServerConnection server, final String query) {
        }

        /** Last seqno known to be certified beside this endpoint. */
        long certified();

        /** The server has no more to say for now. */
        void paused();

        /** The server takes more again. */
        void writable();

        /** What was repeated does not go on as the client's rows began. */
        void broken(Command command);

        /** It is gone, with whatever it had not answered. */
        void lost(ServerConnection server, String why);
    }

    /** The variable by which a server makes a read wait until it has all commits of the cluster. */
    public static final String SYNC_WAIT = "wsrep_sync_wait";
    /** MariaDB runs the statement behind this without that wait. */
    public static final String WITHOUT_WAIT = "SET STATEMENT " + SYNC_WAIT + "=0 FOR ";

    private static final int LOGIN_PACKET_MAX = 1 << 20;

    public final ClusterMember member;
    public final ServerKind kind;
    /** The number by which the server knows the connection. */
    public int id;
    /** An account of this server can name the system user whom it lets in. */
    public boolean mapsSystemUsers;
    /** The server has the variable {@code transaction_isolation}, and warns of its older name. */
    public boolean hasTransactionIsolation;
    /** The login has asked for {@link QueryAttributes}, so the server expects their list in each statement. */
    public boolean takesAttributes;
    /** Of a spare connection: its session's schema when it was last used. */
    public @Nullable String schema;
    private final ArrayDeque<Command> open = new ArrayDeque<>();
    private final OkPacket ok = new OkPacket();
    private final Checksum checksum = new Checksum();
    private @Nullable ServerLink link;
    private @Nullable Login login;
    private @Nullable Client client;
    private @Nullable ReplyReader reader;
    private @Nullable ByteBuf loginBytes;
    private boolean hasNoEof;
    private boolean isClosed;
    private String unasked = "";
    private boolean isKilled;
    private long awaited = -1;
    private long commandsSent;
    private long ownStatementsSent;
    /** Commands that count as sent, but wait for {@link #sendDeferred}; null: none has to wait. */
    private @Nullable List<ByteBuf> deferred;
    private boolean hasUntoldConflict;
    private boolean skipsWait;
    private @Nullable Runnable afterAuxiliaries;

    public ServerConnection(final ClusterMember member, final Login login) {
        this.member = member;
        kind = ServerKind.of(member.product());
        this.login = login;
    }

    public void link(final ServerLink opened) {
        link = opened;
        if (isClosed) {
            opened.close();
        }
    }

    public ServerLink link() {
        final ServerLink opened = link;
        if (opened == null) {
            throw new IllegalStateException("not connected");
        }
        return opened;
    }

    /** The login is over: commands may be sent. */
    public void ready(final int capabilities, final Client its) {
        login = null;
        client = its;
        hasNoEof = (capabilities & Capability.DEPRECATE_EOF) != 0;
        reader = new ReplyReader(this, link().channel().alloc(), capabilities);
    }

    /**
     * The same for a connection that only the endpoint uses. Its questions concern this one server, also when that lags or is cut off, so
     * they wait for nothing but {@link #await}.
     */
    public void readyForOwnQueries(final int capabilities, final OwnCommands its) {
        ready(capabilities, its);
        query("SET " + SYNC_WAIT + "=0", done -> { }); // a server that refuses this refuses the question, too
    }

    /**
     * From now on the endpoint's queries ask only about the session, and do not wait until the server has caught up. MySQL needs no word
     * for that, since it waits only for tables that the cluster replicates.
     */
    public void skipWait() {
        skipsWait = kind == ServerKind.MARIADB;
    }

    /** Ends {@link #skipWait}, since the session stays here. */
    public void waitAgain() {
        if (skipsWait && hasEof() && !isClosed) {
            query(WITHOUT_WAIT + "DO 0", done -> { }); // takes the reports of that setting, for which such results have no room
        }
        skipsWait = false;
    }

    /** Commands that are not answered. */
    public ArrayDeque<Command> open() {
        return open;
    }

    public boolean isClosed() {
        return isClosed;
    }

    /** Tells whether the server ended it: by a KILL or a timeout, or since it ends itself or leaves the cluster. */
    public boolean isKilled() {
        return isKilled;
    }

    public boolean isAt(final @Nullable ClusterMember other) {
        return other != null && member.session().equals(other.session());
    }

    /** What is sent from here on waits until the server has committed {@code seqno}. */
    public void await(final long seqno) {
        if (seqno > awaited) {
            awaited = seqno;
            link().awaitReleased(seqno);
        }
    }

    /** Tells whether a command of the client's other than a PREPARE has no answer yet, or one that {@link Command#holdsClient}. */
    public boolean runsStatement() {
        if (open.isEmpty()) {
            return false;
        }
        for (final Command command : open) {
            if (command.internal == null ? command.type != CommandType.STMT_PREPARE : command.holdsClient) {
                return true;
            }
        }
        return false;
    }

    /** Sends a command, or its beginning; takes over {@code bytes}. */
    public void send(final Command command, final ByteBuf bytes) {
        // The later the better: the log is kept for a while only.
        final long answered = link().certified();
        command.sentAfter = answered < 0 || client == null ? answered : Math.max(answered, client.certified());
        command.sentTo = this;
        if (CommandType.isAnswered(command.type)) {
            open.add(command);
            command.number = command.type == CommandType.STMT_PREPARE ? commandsSent : ++commandsSent;
        }
        ownStatementsSent += command.internal != null && command.packet == null && command.type != CommandType.PING ? 1 : 0;
        command.ownStatements = ownStatementsSent;
        if (deferred == null) {
            link().write(bytes);
        } else {
            deferred.add(bytes);
        }
    }

    /** The commands from here on need something of an answer that has not come yet. */
    void defer() {
        link().flush();
        deferred = new ArrayList<>();
    }

    /** {@code first} may complete the first of them. */
    void sendDeferred(final Consumer<ByteBuf> first) {
        final List<ByteBuf> waiting = deferred;
        deferred = null;
        if (waiting != null) {
            first.accept(waiting.getFirst());
            waiting.forEach(link()::write);
            link().flush();
        }
    }

    /**
     * A server tells the next command of any kind that a conflict has rolled its transaction back. If that is one of the endpoint's own,
     * a statement behind it would run outside of the transaction. True: such a command has no answer yet, and {@code then} runs when
     * it has.
     */
    public boolean awaitsAuxiliaries(final Runnable then) {
        afterAuxiliaries = !open.isEmpty() && open.stream().anyMatch(Command::isAuxiliary) ? then : null;
        return afterAuxiliaries != null;
    }

    /** Tells, once, whether a command of the endpoint's own got the error that says that a conflict has rolled the transaction back. */
    public boolean takeUntoldConflict() {
        final boolean had = hasUntoldConflict;
        hasUntoldConflict = false;
        return had;
    }

    /** Rolls back by {@code statement}. A conflict that has done so already is of no interest any more. */
    public void rollBack(final String statement, final Runnable then) {
        query(statement, done -> {
            hasUntoldConflict = false;
            then.run();
        });
    }

    /** Counts the commands that give {@code ROW_COUNT()} a new value. */
    public long commandsSent() {
        return commandsSent;
    }

    /** Counts the endpoint's own statements, without replays. In MySQL each of them clears the warnings. */
    public long ownStatementsSent() {
        return ownStatementsSent;
    }

    /** Tells whether result sets end in the older of the two forms. */
    public boolean hasEof() {
        return !hasNoEof;
    }

    /** Sends a statement of the endpoint's own; {@code answered} hears how it went. */
    public void query(final String text, final Consumer<Command> answered) {
        sendText(new Command(CommandType.QUERY, null, 0, answered), text);
        link().flush();
    }

    /** Sends {@code text}, without query attributes. Its answer counts as the answer to {@code command}. */
    public void sendText(final Command command, final String text) {
        send(command, QueryAttributes.query(takesAttributes ? QueryAttributes.none() : null, text.getBytes(StandardCharsets.UTF_8)));
    }

    /** The same for one whose answer tells {@code reports} of the session's variables. */
    public void queryReporting(final String text, final SessionChanges reports, final Consumer<Command> answered) {
        query(text, answered);
        open.getLast().reports = reports;
    }

    /** The same for one that returns rows: {@code answered} gets them, or null where it failed. */
    public void rows(final String text, final Consumer<@Nullable List<List<@Nullable String>>> answered) {
        client().beforeOwnQuery(this, text);
        rowsUnannounced(text, answered);
    }

    /** The same, but {@code answered} gets the types of the columns. */
    public void columnTypes(final String text, final Consumer<@Nullable List<ColumnType>> answered) {
        client().beforeOwnQuery(this, text);
        result(text, rows -> answered.accept(rows == null ? null : rows.types()));
    }

    /** The same for the query with which the client keeps what a query displaces. */
    public void rowsUnannounced(final String text, final Consumer<@Nullable List<List<@Nullable String>>> answered) {
        result(text, rows -> answered.accept(rows == null ? null : rows.rows(!hasNoEof)));
    }

    /** The same, but {@code answered} gets the packets of the result set without the last one. */
    public void body(final String text, final Consumer<byte @Nullable []> answered) {
        result(text, rows -> answered.accept(rows == null ? null : rows.body()));
    }

    private void result(final String text, final Consumer<@Nullable TextRows> answered) {
        final boolean isWithoutWait = skipsWait && text.startsWith("SELECT ") && !text.contains(SYNC_WAIT);
        query(isWithoutWait ? WITHOUT_WAIT + text : text, done -> answered.accept(done.errorCode == 0 ? done.rows : null));
        open.getLast().rows = new TextRows();
    }

    /** Asks for nothing but the status bits. */
    public void ping(final Consumer<Command> answered) {
        ping(null, answered);
    }

    /** The same, and {@code reports} hears what the server has not had room to tell since its last OK. */
    public void ping(final @Nullable SessionChanges reports, final Consumer<Command> answered) {
        final Command ping = new Command(CommandType.PING, null, 0, answered);
        ping.holdsClient = true;
        ping.reports = reports;
        send(ping, bare(CommandType.PING));
        link().flush();
    }

    private ByteBuf bare(final int type) {
        return link().channel().alloc().buffer(Packets.HEADER_LENGTH + 1).writeMediumLE(1).writeByte(0).writeByte(type);
    }

    @Override
    public void channelRead(final ChannelHandlerContext context, final Object message) {
        final ByteBuf in = (ByteBuf) message;
        try {
            if (reader == null) {
                readLogin(context, in);
            }
            if (reader != null && !open.isEmpty() && current().internal == null && link().isBehind()) {
                end("it lacks transactions that the session has seen"); // so its answer may be older than an earlier one
            }
            if (reader != null && !isClosed) {
                reader.read(in);
            }
        } catch (final MalformedPacketException | IndexOutOfBoundsException e) {
            end("it sent what is no answer: " + e.getMessage());
        } finally {
            if (isClosed && reader != null) {
                reader.release(); // it may have kept the beginning of a packet since
            }
            in.release();
        }
    }

    private void readLogin(final ChannelHandlerContext context, final ByteBuf in) {
        final ByteBuf all = loginBytes == null ? context.alloc().buffer(in.readableBytes()) : loginBytes;
        loginBytes = null; // of this call, until that returns: the connection may be closed within
        try {
            all.writeBytes(in);
            while (login != null && !isClosed && isWhole(all)) {
                login.packet(this, all.readSlice(Packets.HEADER_LENGTH + Packets.payloadLength(all, all.readerIndex())));
            }
            if (reader != null && !isClosed) {
                reader.read(all);
            }
            if (login != null && !isClosed) {
                loginBytes = all.retain();
            }
        } finally {
            all.release();
        }
    }

    private static boolean isWhole(final ByteBuf in) {
        if (in.readableBytes() < Packets.HEADER_LENGTH) {
            return false;
        }
        final int length = Packets.HEADER_LENGTH + Packets.payloadLength(in, in.readerIndex());
        if (length > LOGIN_PACKET_MAX) {
            throw new MalformedPacketException("a packet of " + length + " bytes in a login");
        }
        return in.readableBytes() >= length;
    }

    @Override
    public void channelReadComplete(final ChannelHandlerContext context) {
        if (client != null) {
            client.paused();
        }
    }

    @Override
    public void channelWritabilityChanged(final ChannelHandlerContext context) {
        if (client != null && context.channel().isWritable()) {
            client.writable();
        }
    }

    @Override
    public void channelInactive(final ChannelHandlerContext context) {
        isKilled |= !isClosed && link != null && link.isClosedByServer();
        end(unasked.isEmpty() ? "the connection to it ended" : unasked);
    }

    @Override
    public void exceptionCaught(final ChannelHandlerContext context, final Throwable cause) {
        end(String.valueOf(cause.getMessage()));
    }

    /** Gives it up, and says so. */
    public void end(final String why) {
        if (isClosed) {
            return;
        }
        close();
        final Login loggingIn = login;
        if (loggingIn != null) {
            login = null;
            loggingIn.failed(this, why);
        } else if (client != null) {
            client.lost(this, why);
        }
    }

    /** Ends it in order, without a word to anybody. */
    public void leave() {
        // A statement that waits for a lock ends with its connection, unless the server finds something left to read there.
        if (!isClosed && link != null && open.stream().allMatch(command -> command.internal != null)) {
            link.leaveTerm();
            link.write(bare(CommandType.QUIT));
            link.flush();
        }
        close();
    }

    private void close() {
        isClosed = true;
        if (reader != null) {
            reader.release();
        }
        if (deferred != null) {
            deferred.forEach(ByteBuf::release);
            deferred = null;
        }
        if (loginBytes != null) {
            loginBytes.release();
            loginBytes = null;
        }
        if (link != null) {
            link.close();
        }
    }

    // ---- answers

    private Command current() {
        return open.element();
    }

    private Client client() {
        final Client its = client;
        if (its == null) {
            throw new IllegalStateException("no login yet");
        }
        return its;
    }

    @Override
    public int next() {
        checksum.reset();
        return open.isEmpty() ? ReplyReader.NOTHING : open.element().type;
    }

    @Override
    public @Nullable ByteBuf ok(final ByteBuf in, final int packet, final int payloadLength, final boolean isLast) {
        final Command command = current();
        command.isBegun |= !isLast;
        final int payload = packet + Packets.HEADER_LENGTH;
        if (in.getUnsignedByte(payload) == OkPacket.END_HEADER && !hasNoEof) {
            command.warnings += in.getUnsignedShortLE(payload + 1);
            command.status = in.getUnsignedShortLE(payload + 3);
            command.rowCount = -1;
            return command.internal != null ? Unpooled.EMPTY_BUFFER : null;
        }
        ok.read(in, payload, payloadLength);
        command.status = ok.status();
        command.warnings += ok.warnings();
        command.rowCount = ok.endsRows() ? -1 : ok.affectedRows();
        command.info = ok.info();
        command.affectedRows += ok.affectedRows();
        command.insertId = ok.insertId() != 0 ? ok.insertId() : command.insertId;
        if (command.reports != null) {
            ok.tell(command.reports);
        }
        return command.internal != null ? Unpooled.EMPTY_BUFFER
            : client().ok(command, ok, in.getUnsignedByte(packet + Packets.SEQUENCE_OFFSET));
    }

    @Override
    public @Nullable ByteBuf error(final ByteBuf in, final int packet, final int payloadLength) {
        final int code = in.getUnsignedShortLE(packet + Packets.HEADER_LENGTH + 1);
        isKilled |= code == ErrorPacket.CONNECTION_KILLED || code == ErrorPacket.SESSION_KILLED
            || open.isEmpty() && !Conflicts.isShutdown(code);
        if (open.isEmpty()) {
            // It belongs to no command: the server ends the session, and the client is not to take it for the answer to its next one.
            unasked = "it ended the session with error " + code;
            return Unpooled.EMPTY_BUFFER;
        }
        final Command command = current();
        command.errorCode = code;
        if (command.internal != null) {
            command.refusal = ErrorPacket.read(in.slice(packet + Packets.HEADER_LENGTH, payloadLength));
            return Unpooled.EMPTY_BUFFER;
        }
        final ErrorPacket refusal = command.refusal;
        if (refusal == null || code != ErrorPacket.UNKNOWN_STATEMENT && command.type != CommandType.STMT_PREPARE) {
            return client().error(command, in, packet, payloadLength);
        }
        command.errorCode = refusal.code();
        final ByteBuf instead = refusal.encode(in.alloc(), in.getUnsignedByte(packet + Packets.SEQUENCE_OFFSET));
        final ByteBuf other = client().error(command, instead, 0, instead.readableBytes() - Packets.HEADER_LENGTH);
        if (other == null) {
            return instead;
        }
        instead.release();
        return other;
    }

    /** Should the client get that error after all, it must follow the last packet that the client has. */
    @Override
    public void withheld(final int sequence) {
        Objects.requireNonNull(current().error)[Packets.SEQUENCE_OFFSET] = (byte) sequence;
    }

    @Override
    public int prepared(final int statement, final int columns, final int parameters) {
        final Command command = current();
        command.insertId = statement;
        return command.internal != null ? statement : client().prepared(command, statement, columns, parameters);
    }

    @Override
    public void awaitsClient(final int sequence) {
        final Command command = current();
        command.isBegun = true;
        client().awaitsClient(command, sequence);
    }

    @Override
    public void data(final ByteBuf in, final int index, final int length, final int bodyLength) {
        final Command command = current();
        final long missing = command.given - checksum.length();
        if (missing > 0) {
            final int known = (int) Math.min(missing, bodyLength);
            checksum.add(in, index, known);
            if (known < missing ? length > bodyLength : checksum.value() != command.givenChecksum) {
                client().broken(command);
            } else if (known < length) {
                data(in, index + known, length - known, bodyLength - known);
            }
            return;
        }
        checksum.add(in, index, bodyLength);
        if (command.has(SqlFacts.RETURNING) && command.has(SqlTraits.INSERTS) && command.isStatement()) {
            command.returned = command.returned == null ? new ReturnedKey() : command.returned;
            command.returned.add(in, index, bodyLength);
        }
        if (command.internal == null) {
            client().data(command, in, index, length, bodyLength);
        } else if (command.rows != null) {
            command.rows.add(in, index, bodyLength);
        }
    }

    @Override
    public void ended() {
        if (open.isEmpty()) {
            end(unasked);
            return;
        }
        final Command command = open.remove();
        command.checksum = checksum.value();
        command.bodyLength = checksum.length();
        checksum.reset();
        final ReturnedKey returned = command.returned;
        if (returned != null && command.errorCode == 0 && !command.has(SqlTraits.MULTIPLE)) {
            command.returnedKey = returned.key(command.type != CommandType.QUERY, !hasNoEof);
        }
        command.returned = null;
        if (command.internal != null) {
            hasUntoldConflict |= command.isAuxiliary() && Conflicts.endsTransaction(command.errorCode);
            command.internal.accept(command);
            final Runnable waiter = afterAuxiliaries;
            if (waiter != null && !isClosed && !awaitsAuxiliaries(waiter)) {
                waiter.run();
            }
        } else {
            client().answered(command);
        }
    }

    /** The last of the client's commands without an answer that prepares a statement; null: none does. */
    public @Nullable Command preparing() {
        final Iterator<Command> latestFirst = open.descendingIterator();
        while (latestFirst.hasNext()) {
            final Command command = latestFirst.next();
            if (command.type == CommandType.STMT_PREPARE && command.internal == null) {
                return command;
            }
        }
        return null;
    }

    /** Takes what was not answered from a connection that is gone. */
    public List<Command> takeOpen() {
        final Command first = open.peek();
        if (first != null && checksum.length() > first.given) {
            first.given = checksum.length();
            first.givenChecksum = checksum.value();
        }
        final List<Command> left = new ArrayList<>(open);
        open.clear();
        left.removeIf(command -> command.internal != null);
        return left;
    }
}
