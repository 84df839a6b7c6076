// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.endpoint.session;

import io.carillon.endpoint.cluster.Routing;
import io.carillon.endpoint.command.Command;
import io.carillon.endpoint.command.Conflicts;
import io.carillon.endpoint.command.PreparedStatements;
import io.carillon.endpoint.command.ServerConnection;
import io.carillon.endpoint.command.TransactionJournal;
import io.carillon.endpoint.keys.InsertedKey;
import io.carillon.endpoint.leftovers.Leftovers;
import io.carillon.endpoint.login.Credentials;
import io.carillon.endpoint.protocol.Capability;
import io.carillon.endpoint.protocol.CommandType;
import io.carillon.endpoint.protocol.ErrorPacket;
import io.carillon.endpoint.protocol.MalformedPacketException;
import io.carillon.endpoint.protocol.OkPacket;
import io.carillon.endpoint.protocol.Packets;
import io.carillon.endpoint.protocol.ReplyReader;
import io.carillon.endpoint.protocol.ServerKind;
import io.carillon.endpoint.protocol.ServerStatus;
import io.carillon.endpoint.protocol.WantedChanges;
import io.carillon.endpoint.sql.SqlFacts;
import io.carillon.endpoint.sql.SqlScanner;
import io.carillon.endpoint.sql.SqlTraits;
import io.carillon.endpoint.state.SessionState;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.EventLoop;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A client that has logged in: passes its commands to its server and the answers back, and keeps what another server would need to go on.
 * Its {@link SessionPhase} says whether commands wait here meanwhile, and for what.
 *
 * <p><b>Threading:</b> the client's event loop; {@link #status} from any thread.
 */
final class ClientSession extends ChannelInboundHandlerAdapter implements ServerConnection.Client {
    private static final Logger LOG = LoggerFactory.getLogger(ClientSession.class);

    private final ClientSessions sessions;
    private final Channel channel;
    private final String client;
    private final byte[] header;
    private final SessionRoute route;
    private final WantedChanges wanted;
    private final SessionState state;
    private final PreparedStatements statements;
    private final TransactionJournal journal;
    private final CommandIntake intake;
    private final Leftovers leftovers;
    private final CommandSender sender;
    private final SessionPrograms programs;
    private final SnapshotGuard snapshot;
    private volatile Credentials credentials;
    private volatile @Nullable ServerConnection server;
    private @Nullable ServerConnection next; // the one that is to become it
    private @Nullable Consumer<String> nextLost;
    private int status; // bits as of the last answer
    private boolean hasOnlySavepoints; // the open transaction has touched no table, so the server does not count it as one
    private List<Command> repeating = List.of(); // neither answered nor at the server
    private long seen = -1; // highest seqno that was certified beside a server when it answered this client

    private final int id;
    private final SessionActivity activity;
    private final SessionLifecycle lifecycle;

    ClientSession(final ClientSessions sessions, final Channel channel, final String client, final byte[] header, final boolean readsOnly,
        final Credentials credentials, final ServerConnection server, final int id, final int status) {
        this.sessions = sessions;
        this.channel = channel;
        this.client = client;
        this.header = header;
        route = new SessionRoute(this, sessions, readsOnly);
        this.credentials = credentials;
        this.server = server;
        this.status = status;
        this.id = id;
        activity = new SessionActivity(server.member.name());
        lifecycle = new SessionLifecycle(sessions, activity);
        wanted = new WantedChanges((credentials.login.capabilities() & Capability.SESSION_TRACK) != 0);
        state = new SessionState(wanted, server.kind);
        statements = new PreparedStatements(sessions.statementBudget());
        journal = new TransactionJournal(sessions.budget());
        intake = new CommandIntake(this, activity);
        leftovers = new Leftovers(server);
        sender = new CommandSender(this, leftovers);
        programs = new SessionPrograms(this, sessions.programs());
        snapshot = new SnapshotGuard(this);
    }

    /** The login was answered. */
    void begin() {
        final ServerConnection first = server();
        first.ready(credentials.login.capabilities() | Capability.SESSION_TRACK, this);
        state.beginTracking(first, route.isOfReadPort(), intake::proceed);
        sessions.opened(this);
    }

    // ---- for those who change its server

    ClientSessions sessions() {
        return sessions;
    }

    EventLoop loop() {
        return channel.eventLoop();
    }

    Credentials credentials() {
        return credentials;
    }

    byte[] header() {
        return header;
    }

    SessionRoute route() {
        return route;
    }

    SessionState state() {
        return state;
    }

    PreparedStatements statements() {
        return statements;
    }

    Leftovers leftovers() {
        return leftovers;
    }

    CommandSender sender() {
        return sender;
    }

    SessionPrograms programs() {
        return programs;
    }

    SnapshotGuard snapshot() {
        return snapshot;
    }

    TransactionJournal journal() {
        return journal;
    }

    boolean isEnded() {
        return lifecycle.phase() == SessionPhase.ENDED;
    }

    ServerConnection server() {
        final ServerConnection present = server;
        if (present == null) {
            throw new IllegalStateException("no server");
        }
        return present;
    }

    @Nullable ServerConnection serverOrNull() {
        return server;
    }

    /** What an answer of the endpoint's own says of the session. */
    int statusBits() {
        return status & (ServerStatus.AUTOCOMMIT | ServerStatus.ANSI_QUOTES | ServerStatus.NO_BACKSLASH_ESCAPES);
    }

    /** How the server reads the session's SQL, as {@link SqlScanner#scan} takes it. */
    int syntax() {
        return state.syntax(statusBits());
    }

    /** The client's character set, as {@link SqlScanner#scan} takes it. */
    int charset() {
        return state.charset(credentials.login.charset());
    }

    /** A connection that is being prepared; {@code lost} hears of its end. */
    void changingTo(final ServerConnection prepared, final Consumer<String> lost) {
        next = prepared;
        nextLost = lost;
    }

    /** The session goes on at {@code other}. */
    void changed(final ServerConnection other) {
        final ServerConnection before = server;
        server = other;
        other.link().autoRead(channel.isWritable());
        next = null;
        nextLost = null;
        activity.server(other.member.name());
        state.serverChanged(before, other);
        route.changed(before, other);
    }

    /** That change was more than a turn between reading and writing. */
    void moved(final ServerConnection to) {
        activity.moved();
        sessions.count(SessionFigure.MOVED);
        sessions.log().moved(this, to.member.name());
    }

    /** The connection that was being prepared is not needed. */
    void abandonNext() {
        if (next != null) {
            next.leave();
            next = null;
            nextLost = null;
        }
    }

    /** The client's commands wait from now on. The caller is in charge for as long as {@link #isTurn} accepts the result. */
    int hold(final SessionPhase phase) {
        return lifecycle.enter(phase);
    }

    boolean isTurn(final int turn) {
        return lifecycle.isTurn(turn);
    }

    SessionPhase phase() {
        return lifecycle.phase();
    }

    boolean isHeld() {
        return lifecycle.phase().holdsCommands();
    }

    /** The commands that have waited are sent to the server. */
    void resume() {
        if (isHeld()) {
            lifecycle.enter(server == null ? SessionPhase.DETACHED : SessionPhase.SERVING);
        }
        intake.proceed();
    }

    /** The session goes on as if the client sent {@code command} only now: its server has refused it, and has done nothing. */
    void sendAgain(final Command command) {
        intake.putBack(Objects.requireNonNull(command.asSent(channel.alloc())));
        resume();
    }

    /** Gives the client an error that it has not got, in answer to {@code command}. */
    void answerWithError(final Command command) {
        final byte[] error = command.error;
        if (error != null) {
            command.error = null;
            channel.write(Unpooled.wrappedBuffer(error));
        }
        settle(command);
        channel.flush();
    }

    /** Notes what is to be repeated, so that it is not forgotten with the next server. */
    void repeating(final List<Command> commands) {
        repeating = commands;
    }

    /** The commands that are to be sent again after the replay. */
    List<Command> repeating() {
        return repeating;
    }

    /** The client gets an error: at once in answer to what it {@code awaits}, else to its next command. */
    void owe(final ErrorPacket error, final boolean awaits) {
        leftovers.answeredByEndpoint(true);
        if (awaits) {
            channel.writeAndFlush(error.encode(channel.alloc(), 1));
        } else {
            intake.answerNextWith(error);
        }
    }

    /** The packet with the SQL text that {@code command} runs; null where that is not known. */
    byte @Nullable [] text(final Command command) {
        return command.type == CommandType.QUERY ? command.packet : statements.text(command);
    }

    /** Tells whether {@code command}, the next to be answered, can commit something. */
    boolean mayCommit(final Command command) {
        return command.mayCommit(!isInTransaction() && isAutocommit());
    }

    /** Ends the session: the client is told in answer to what it waits for. */
    void end(final String why) {
        final Command inDoubt = Stream.concat(repeating.stream(), server == null ? Stream.empty() : server.open().stream())
            .filter(command -> command.committedAs >= 0 || mayHaveCommitted(command)).findFirst().orElse(null);
        if (inDoubt == null) {
            end(why, closing(ErrorPacket.LINK_FAILURE, why));
        } else {
            // Frameworks repeat a statement after words such as "reset by peer", so the reason, which may quote them, is only logged.
            final String told = inDoubt.committedAs < 0
                ? "whether the last statement was committed cannot be told. Check before you repeat it"
                : "the last statement was committed as write set " + inDoubt.committedAs + (inDoubt.mayCommitInParts()
                    ? ", though perhaps only in part, and its answer is lost. Check before you repeat it"
                    : ", but its answer is lost. Do not repeat it");
            end(why, closing(ErrorPacket.RESOLUTION_UNKNOWN, told + ". The endpoint's log has the reason"));
        }
    }

    /** Tells whether a server has got the client's {@code command}, which has no answer, and can have committed something for it. */
    boolean mayHaveCommitted(final Command command) {
        return command.internal == null && command.errorCode == 0 && !command.isRefused && command.sentTo != null && mayCommit(command);
    }

    private static ErrorPacket closing(final String state, final String why) {
        return new ErrorPacket(ErrorPacket.CONNECTION_KILLED, state, "The endpoint closes this session: " + why);
    }

    /** Ends it in the middle of an answer, where an error would be taken for a part of that. */
    void breakOff(final String why) {
        end(why, null);
    }

    /** Its server has ended it on purpose, with {@code error} as its last word or with none. */
    void endAsServerDid(final byte @Nullable [] error) {
        channel.writeAndFlush(error == null ? Unpooled.EMPTY_BUFFER : Unpooled.wrappedBuffer(error))
            .addListener(ChannelFutureListener.CLOSE);
        close();
    }

    void end(final String why, final @Nullable ErrorPacket told) {
        if (!isEnded()) {
            sessions.count(SessionFigure.LOST);
            sessions.log().ended(this, client, why);
            channel.writeAndFlush(told == null ? Unpooled.EMPTY_BUFFER : told.encode(channel.alloc(), 1))
                .addListener(ChannelFutureListener.CLOSE);
            close();
        }
    }

    private void close() {
        if (isEnded()) {
            return;
        }
        lifecycle.enter(SessionPhase.ENDED);
        intake.release();
        journal.clear();
        statements.clear();
        credentials.forget();
        if (server != null) {
            server.leave();
        }
        abandonNext();
        route.spare().close();
        sessions.closed(this);
    }

    // ---- from the client

    @Override
    public void channelRead(final ChannelHandlerContext context, final Object message) {
        final ByteBuf in = (ByteBuf) message;
        try {
            if (!isEnded()) {
                sessions.count(SessionFigure.BYTES_IN, in.readableBytes());
                intake.read(in);
            }
        } catch (final MalformedPacketException e) {
            end("its client sent " + e.getMessage());
        } finally {
            if (isEnded()) {
                intake.release(); // it may have kept the beginning of a command since
            }
            in.release();
        }
    }

    @Override
    public void channelReadComplete(final ChannelHandlerContext context) {
        flushServer();
    }

    void flushServer() {
        if (server != null && !server.isClosed()) {
            server.link().flush();
            if (!server.link().channel().isWritable()) {
                channel.config().setAutoRead(false);
            }
        }
    }

    @Override
    public void channelWritabilityChanged(final ChannelHandlerContext context) {
        if (server != null && !server.isClosed()) {
            server.link().autoRead(channel.isWritable());
        }
    }

    @Override
    public void channelInactive(final ChannelHandlerContext context) {
        close();
    }

    @Override
    public void exceptionCaught(final ChannelHandlerContext context, final Throwable cause) {
        LOG.debug("session {} of {}", Integer.toUnsignedString(id), client, cause);
        context.close();
    }

    /** Tells whether another server could take over from {@code present} at this moment. */
    boolean canMove(final ServerConnection present) {
        return !isHeld() && isIdle(present) && !isPinnedWhileAlive();
    }

    boolean isPinnedWhileAlive() {
        return state.pinnedWhileAlive() != null || statements.pinned() != null || !credentials.isReusable();
    }

    long idleNs() {
        return activity.idleNs();
    }

    private boolean isIdle(final ServerConnection present) {
        return present.open().stream().allMatch(command -> command.internal != null) && !isInTransaction() && journal.isEmpty();
    }

    boolean isInTransaction() {
        return (status & ServerStatus.IN_TRANSACTION) != 0;
    }

    /** The endpoint ends: so does the session, once nothing is open. */
    void leaveWhenIdle() {
        if (!isEnded() && !isHeld() && (server == null || isIdle(server))) {
            channel.close();
        }
    }

    /** Called within a server's answer, which the client must get first. */
    void leaveIfDraining() {
        if (sessions.isDraining()) {
            loop().execute(this::leaveWhenIdle);
        }
    }

    /** The view changed. */
    void look() {
        if (!isEnded() && server != null && Routing.isLost(sessions.cluster().view(), server.member.session())) {
            server.end("it has left the cluster");
        }
        route.look();
    }

    // ---- from the server

    @Override
    public @Nullable ByteBuf ok(final Command command, final OkPacket ok, final int sequence) {
        ok.tell(state);
        return ok.isPlain() ? null : ok.encode(channel.alloc(), sequence, wanted);
    }

    @Override
    public @Nullable ByteBuf error(final Command command, final ByteBuf in, final int packet, final int payloadLength) {
        if (command.bodyLength > 0 || command.given > 0 || command.isBegun || command.attempts > TransactionReplay.ATTEMPTS_MAX
            || !Conflicts.isRepeatable(command.errorCode)
                && !ReadOnlyRefusal.canBeHidden(this, command, in.slice(packet, Packets.HEADER_LENGTH + payloadLength))
            || Conflicts.isRefusalOfGuard(ErrorPacket.read(in.slice(packet + Packets.HEADER_LENGTH, payloadLength)))) {
            return null;
        }
        final byte[] error = new byte[Packets.HEADER_LENGTH + payloadLength];
        in.getBytes(packet, error);
        command.error = error;
        return ReplyReader.WITHHELD;
    }

    @Override
    public int prepared(final Command command, final int statement, final int columns, final int parameters) {
        return statements.add(command, Preparation.schema(this), state.parserSettings(), server(), statement, parameters);
    }

    @Override
    public void awaitsClient(final Command command, final int sequence) {
        intake.awaitClient(command, sequence);
    }

    @Override
    public void data(final Command command, final ByteBuf in, final int index, final int length, final int bodyLength) {
        command.bodyLength += bodyLength;
        sessions.count(SessionFigure.BYTES_OUT, length);
        if (command.type == CommandType.CHANGE_USER) {
            intake.userChangeAnswered(in.slice(index, length));
        } else {
            channel.write(in.retainedSlice(index, length), channel.voidPromise());
        }
    }

    @Override
    public void broken(final Command command) {
        breakOff("its server was lost, and another one's rows are not the same");
    }

    @Override
    public void answered(final Command command) {
        if (isEnded()) {
            return; // within this answer
        }
        if (command.error == null) {
            settle(command);
        } else if (Conflicts.isConflict(command.errorCode)) {
            new Repetition(this, command).begin();
        } else if (command.errorCode == ReadOnlyRefusal.ERROR) {
            new ReadOnlyRefusal(this, command).begin();
        } else {
            ServerRefusal.examine(this, command);
        }
        if (intake.hasWaiting()) {
            intake.proceed();
        }
    }

    /** An answer is the client's: keeps what follows from it. */
    private void settle(final Command command) {
        final ServerConnection present = server;
        final boolean mayHaveCommitted = mayCommit(command);
        final boolean mayHaveBegun = command.errorCode != 0 && command.isStatement() && !isInTransaction()
            && (!isAutocommit() || command.has(SqlTraits.CALLS | SqlTraits.MULTIPLE)); // a program may fail behind its START TRANSACTION
        noteStatus(command, mayHaveBegun);
        programs.answered(command);
        state.done(command, text(command));
        sender.answered(command);
        if (command.errorCode == 0 && command.isStatement() && command.has(SqlTraits.BEGIN | SqlTraits.COMMIT | SqlTraits.ROLLBACK)) {
            journal.clear(); // the next transaction may be open already, and this one must not be repeated with it
        }
        changed(command);
        statements.answered(command, isInTransaction());
        if (!isInTransaction()) {
            journal.clear();
        } else if (mayHaveCommitted && (command.errorCode != 0 || command.has(SqlTraits.IMPLICIT_COMMIT))
            || Conflicts.mayEndTransaction(command.errorCode)) {
            journal.forbid("a statement that may have ended it");
        } else if (state.wroteOutside()) {
            journal.forbid("a write to a table that has no transactions");
        } else if (command.isStatement() || command.type == CommandType.INIT_DB) {
            journal.add(command);
        }
        route.admission().settled(command);
        if (present != null && !present.isClosed()) {
            seen = Math.max(seen, present.link().certified());
            if (mayHaveCommitted && !route.isReading()) {
                sessions.wrote(present.member, seen);
            }
            if (command.errorCode != 0 && isInTransaction()
                && (mayHaveCommitted || mayHaveBegun || Conflicts.mayEndTransaction(command.errorCode))) {
                learnStatus(present);
            }
            state.catchUp(command, present, intake::proceed);
            if (state.resetsTracking()) {
                state.trackAgain(present, () -> activity.answered(isInTransaction(), pinned()));
            }
        }
        activity.answered(isInTransaction(), pinned());
        route.admission().answered();
        leaveIfDraining();
    }

    /** Without autocommit a savepoint begins a transaction, and a statement that fails may, although no status says so. */
    private void noteStatus(final Command command, final boolean mayHaveBegun) {
        status = command.status == Command.NOT_SAID ? status : command.status;
        final boolean ends = command.isStatement() && command.has(SqlTraits.ONLY_ALONE | SqlTraits.IMPLICIT_COMMIT);
        hasOnlySavepoints = command.status == Command.NOT_SAID ? hasOnlySavepoints && !ends : !isAutocommit() && !isInTransaction() && !ends
            && (hasOnlySavepoints || command.isStatement() && command.has(SqlFacts.SAVEPOINT));
        if (Conflicts.endsTransaction(command.errorCode)) {
            transactionEnded();
        } else if (hasOnlySavepoints || mayHaveBegun) {
            status |= ServerStatus.IN_TRANSACTION;
        }
    }

    private boolean isAutocommit() {
        return (status & ServerStatus.AUTOCOMMIT) != 0;
    }

    /** An error does not say whether the transaction is still open. */
    private void learnStatus(final ServerConnection present) {
        present.ping(done -> {
            if (done.status != Command.NOT_SAID && (done.status & ServerStatus.IN_TRANSACTION) == 0 && !hasOnlySavepoints) {
                transactionEnded();
                activity.answered(false, pinned());
                leaveIfDraining();
            }
            intake.proceed();
        });
    }

    /** Why no other server could go on; empty: one could. */
    String pinned() {
        final String its = state.pinned() != null ? state.pinned() : statements.pinned() != null ? statements.pinned() : programs.pinned();
        return its != null ? its : credentials.isReusable() ? "" : "a login that only the client can repeat";
    }

    /** Commands that change the session itself. A server resets it even where it refuses the other user. */
    private void changed(final Command command) {
        if (command.type == CommandType.RESET_CONNECTION && command.errorCode == 0 || command.type == CommandType.CHANGE_USER) {
            state.reset(command.type);
            programs.clear();
            route.spare().close();
            statements.clear();
            transactionEnded();
            sender.reset();
            final UserChange change = command.type == CommandType.CHANGE_USER ? intake.endUserChange() : null;
            if (change != null && command.errorCode == 0) {
                credentials.forget();
                credentials = change.credentials();
                state.forgetSchema();
                change.admit(this);
            }
            state.beginTracking(server(), route.isOfReadPort(), intake::proceed);
        }
    }

    @Override
    public void beforeOwnQuery(final ServerConnection at, final String query) {
        if (at == server) {
            leftovers.keep(at, at.kind == ServerKind.MYSQL || query.contains(" FROM ") || query.startsWith("SHOW"));
        }
    }

    @Override
    public long certified() {
        return sessions.certified();
    }

    @Override
    public void paused() {
        channel.flush();
    }

    @Override
    public void writable() {
        if (!isEnded() && !intake.isFull()) {
            channel.config().setAutoRead(true);
        }
    }

    @Override
    public void lost(final ServerConnection gone, final String why) {
        if (isEnded()) {
            return;
        }
        if (gone == next) {
            final Consumer<String> told = nextLost;
            next = null;
            nextLost = null;
            if (told != null) {
                told.accept(why);
            }
            return;
        }
        if (gone != server) {
            return;
        }
        server = null;
        activity.server("");
        abandonNext(); // it was to take over from a server that could still be asked
        final List<Command> unanswered = gone.takeOpen();
        unanswered.addAll(0, repeating);
        repeating = List.of();
        new Failover(this, gone, unanswered).begin();
    }

    /** Seqno up to which another server must have committed before it goes on. */
    long seen() {
        return seen;
    }

    /** The same, as the log tells it. */
    void saw(final long seqno) {
        seen = Math.max(seen, seqno);
    }

    /** The server has no transaction open any more. */
    void transactionEnded() {
        hasOnlySavepoints = false;
        status &= ~ServerStatus.IN_TRANSACTION;
        journal.clear();
    }

    /** Answers a command that a server carried out, and whose answer was lost. */
    void answerOk(final Command command) {
        transactionEnded();
        channel.writeAndFlush(OkPacket.of(channel.alloc(), 1, statusBits(), command.affectedRows, command.insertId));
        state.done(command, text(command));
        state.committedUnreported();
        if (command.has(SqlTraits.INSERTS)) {
            leftovers.insertedElsewhere(command, server(), InsertedKey.of(command, sender.sqlText(command), sender::catalog));
        } else {
            leftovers.answeredByEndpoint(false);
        }
        activity.answered(false, pinned());
    }

    /** Answers the client's command with a result set that a former server has sent, of which {@code body} lacks only the last packet. */
    void answerWithRows(final byte[] body) {
        final ByteBuf packets = Unpooled.wrappedBuffer(body);
        int count = 0;
        for (int at = 0; at < body.length; at += Packets.HEADER_LENGTH + Packets.payloadLength(packets, at)) {
            count++;
        }
        channel.write(packets);
        channel.writeAndFlush(OkPacket.endOfRows(channel.alloc(), count + 1, statusBits() | status & ServerStatus.IN_TRANSACTION,
            server().hasEof()));
        activity.answered(isInTransaction(), pinned());
        route.admission().answered();
    }

    void replayed() {
        activity.replayed();
        sessions.count(SessionFigure.REPLAYED);
    }

    int id() {
        return id;
    }

    boolean isPinned() {
        return activity.isPinned();
    }

    Channel channel() {
        return channel;
    }

    /** For operators. */
    SessionStatus status() {
        return activity.status(id, credentials.login.userName(), client);
    }
}
