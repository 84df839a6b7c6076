// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.endpoint.session;

import io.carillon.endpoint.command.Command;
import io.carillon.endpoint.command.PreparedStatement;
import io.carillon.endpoint.command.ServerConnection;
import io.carillon.endpoint.programs.ProgramCatalog;
import io.carillon.endpoint.protocol.CommandType;
import io.carillon.endpoint.protocol.ErrorPacket;
import io.carillon.endpoint.snapshot.ConsistentReads;
import io.carillon.endpoint.snapshot.ContinuedRows;
import io.carillon.endpoint.snapshot.ReplacedSnapshot;
import io.carillon.endpoint.sql.SqlFacts;
import io.carillon.endpoint.sql.SqlLookups;
import io.carillon.endpoint.sql.SqlText;
import io.carillon.endpoint.sql.SqlTraits;
import io.netty.buffer.ByteBuf;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Keeps a replayed transaction from showing what was committed after its client had fixed its snapshot. A statement that could show it does
 * not run, and the transaction ends with error 1213. A transaction that was not replayed costs one comparison for each statement.
 *
 * <p><b>Threading:</b> the client's event loop.
 */
final class SnapshotGuard {
    /** MariaDB 11.1 has renamed the variable. */
    static final String ISOLATION = "SHOW SESSION VARIABLES LIKE 't%isolation'";
    private static final Set<String> WITHOUT_SNAPSHOT = Set.of("READ-COMMITTED", "READ-UNCOMMITTED", "SERIALIZABLE");
    private static final long MAY_SET_ISOLATION = SqlTraits.SETS_SESSION | SqlTraits.CALLS | SqlTraits.MULTIPLE;

    /** A statement with its text, which is null where it is not known. */
    private record Statement(Command command, @Nullable SqlText text) {
    }

    private final ClientSession session;
    private final ClientSessions sessions;
    /** The history in which the session's statements have their seqnos. */
    private UUID history;

    /** Null: the open transaction reads from the snapshot that its client fixed, or has none. */
    private @Nullable ReplacedSnapshot replaced;
    /** The {@link io.carillon.endpoint.command.TransactionJournal#transaction} that {@link #replaced} belongs to. */
    private long transaction;
    /** The transaction has the session's isolation level, and the server has not been asked for that yet. */
    private boolean mayAskIsolation;
    /** The first command that waits has been checked. */
    private boolean isNextChecked;

    SnapshotGuard(final ClientSession session) {
        this.session = session;
        sessions = session.sessions();
        history = sessions.cluster().view().history();
    }

    /**
     * The present server has answered the replay of {@code commands}. Runs {@code passed} if the commands that the replay has interrupted
     * may be sent again; else tells {@code refused} why not, who must roll back.
     */
    void replayed(final List<Command> commands, final int turn, final Runnable passed, final Consumer<String> refused) {
        final String characteristics = session.state().characteristics();
        final boolean hasOwnLevel = characteristics.contains("ISOLATION LEVEL");
        final Command first = hasOwnLevel && !characteristics.contains("REPEATABLE READ") ? null
            : commands.stream().filter(this::mayFixSnapshot).findFirst().orElse(null);
        replace(first == null ? null : since(first.sentAfter, session.server()));
        mayAskIsolation = !hasOwnLevel;

        // A statement is the last command that a server has, and only commands that prepare statements can be before it.
        final List<Command> unanswered = session.repeating();
        final int last = unanswered.size() - 1;
        final Statement statement = last < 0 ? null : statement(unanswered.get(last), last > 0 ? unanswered.get(last - 1) : null);
        final List<Statement> doubtful = new ArrayList<>();
        if (replaced() != null) {
            commands.stream().map(command -> statement(command, null)).filter(this::readsUnseen).forEach(doubtful::add);
            if (statement != null && mayRead(statement)) {
                doubtful.add(statement);
            }
        }
        checkAll(doubtful, turn, passed, refused);
    }

    /** What a trigger or view has read for a write does not show in the write's answer, so an equal answer proves nothing about it. */
    private boolean readsUnseen(final Statement statement) {
        if (statement.command.has(SqlFacts.QUERY | SqlTraits.SHOWS)) {
            return false;
        }
        final ConsistentReads reads = reads(statement, latest());
        return !reads.isDirect() && !reads.isEmpty();
    }

    private void checkAll(final List<Statement> statements, final int turn, final Runnable passed, final Consumer<String> refused) {
        if (statements.isEmpty() || replaced() == null) {
            passed.run();
        } else {
            check(statements.getFirst(), turn, () -> checkAll(statements.subList(1, statements.size()), turn, passed, refused), refused);
        }
    }

    private boolean mayFixSnapshot(final Command command) {
        return command.has(SqlTraits.BEGIN) && command.mentions("consistent") || !reads(statement(command, null), latest()).isEmpty();
    }

    private ReplacedSnapshot since(final long after, final ServerConnection server) {
        final UUID former = history;
        history = sessions.cluster().view().history();
        return new ReplacedSnapshot(new ReplacedSnapshot.Sources(sessions.cluster(), sessions.queries(), server.member, session.loop()),
            history, history.equals(former) ? after : -1, server.link().certified());
    }

    private void replace(final @Nullable ReplacedSnapshot snapshot) {
        replaced = snapshot;
        transaction = session.journal().transaction();
        isNextChecked = false;
    }

    private @Nullable ReplacedSnapshot replaced() {
        if (replaced != null && (transaction != session.journal().transaction() || replaced.isSame())) {
            replaced = null;
        }
        return replaced;
    }

    // ---- the client's next command

    /** Tells whether {@code command} has to wait for {@link #checkNext}. */
    boolean needsCheck(final Command command, final @Nullable PreparedStatement prepared, final ByteBuf bytes,
        final ServerConnection present) {
        if (replaced() == null || isNextChecked || !command.isStatement()) {
            return false;
        }
        if (CommandType.namesStatement(command.type)) {
            session.statements().sending(command, prepared, bytes, present); // for its text and values; a second call changes nothing
        }
        return mayRead(statement(command, present.preparing()));
    }

    /** Holds the session, and then lets {@code command}, which is the first that waits, either run or get the error. */
    void checkNext(final Command command, final ServerConnection present) {
        final int turn = session.hold(SessionPhase.CHECKING_SNAPSHOT);
        check(statement(command, present.preparing()), turn, () -> {
            isNextChecked = true;
            session.resume();
        }, why -> present.rollBack("ROLLBACK AND NO CHAIN NO RELEASE", () -> {
            if (session.isTurn(turn)) { // by now the client has the answers to the commands that it sent ahead
                refuse(command, why);
            }
        }));
    }

    /** The client's {@code command} goes to the server. */
    void sending(final Command command) {
        isNextChecked = false;
        mayAskIsolation &= !command.has(MAY_SET_ISOLATION); // a new level holds only from the next transaction on
    }

    private void refuse(final Command command, final String why) {
        if (command.packet == null || command.lacksValues) {
            session.end("its transaction was replayed, " + why + ", and the server has a part of the statement that cannot run");
            return;
        }
        sessions.log().lost(session, List.of(command), "after its replay, " + why);
        sessions.count(SessionFigure.REPLAYS_GIVEN_UP);
        session.transactionEnded();
        session.owe(new ErrorPacket(ErrorPacket.DEADLOCK, "40001", "Deadlock found when trying to get lock; try restarting transaction"),
            false);
        session.resume();
    }

    // ---- rows that broke off

    /** {@code again} was just sent in place of {@code interrupted}, of whose rows the client may have a part. */
    void repeated(final Command interrupted, final Command again) {
        final ServerConnection server = session.serverOrNull();
        if (interrupted.given > 0 && server != null && !server.isClosed()) {
            again.sentAfter = interrupted.sentAfter; // the client's snapshot stays the first one, also in a later replay
            new Continuation(again, server).begin();
        }
    }

    /** A statement has one snapshot at every isolation level, also outside of a transaction. */
    private final class Continuation {
        private final Command command;
        private final ServerConnection server;
        private @Nullable ContinuedRows rows;
        private boolean isChecking;

        Continuation(final Command command, final ServerConnection server) {
            this.command = command;
            this.server = server;
        }

        void begin() {
            rows = ContinuedRows.before(server, command.given, this::check);
        }

        private void check() {
            server.link().autoRead(false);
            if (!isChecking) {
                isChecking = true;
                final ReplacedSnapshot snapshot = since(command.sentAfter, server);
                final Statement statement = statement(command, null);
                differences(snapshot, statement, server, () -> CompletableFuture.completedFuture(true), why -> checked(snapshot, why));
            }
        }

        private void checked(final ReplacedSnapshot snapshot, final @Nullable String why) {
            if (server.isClosed() || rows == null) {
                return;
            }
            if (why != null) {
                session.breakOff("its server is gone in the middle of an answer, and " + why);
                return;
            }
            keepForLaterReads(snapshot);
            server.link().autoRead(session.channel().isWritable());
            rows.pass();
        }

        /** The statement may have fixed the snapshot of a transaction that goes on. */
        private void keepForLaterReads(final ReplacedSnapshot snapshot) {
            final ReplacedSnapshot earlier = replaced();
            final String characteristics = session.state().characteristics();
            mayAskIsolation = !characteristics.contains("ISOLATION LEVEL");
            if (mayAskIsolation || characteristics.contains("REPEATABLE READ")) {
                replace(earlier == null ? snapshot : since(Math.min(earlier.after(), snapshot.after()), server));
            }
        }
    }

    // ---- the check

    /** A plain write does not wait for a new catalog. Any name that is read may be a view by now, and any function a stored one. */
    private boolean mayRead(final Statement statement) {
        final Command command = statement.command;
        final boolean onlyDescribes = command.has(SqlTraits.SHOWS) && !command.mentions("select");
        return !onlyDescribes && (command.has(SqlTraits.CALLS) || !reads(statement, latest()).isEmpty());
    }

    private void check(final Statement statement, final int turn, final Runnable passed, final Consumer<String> refused) {
        final ServerConnection server = session.server();
        differences(Objects.requireNonNull(replaced), statement, server, () -> keepsSnapshot(server, turn), why -> {
            if (session.isTurn(turn) && why == null) {
                passed.run();
            } else if (session.isTurn(turn)) {
                refused.accept(why);
            }
        });
    }

    /** Tells why the statement may show a difference, or null. Each step asks only if the cheaper steps before it have left a doubt. */
    private void differences(final ReplacedSnapshot snapshot, final Statement statement, final ServerConnection server,
        final Supplier<CompletableFuture<Boolean>> keepsSnapshot, final Consumer<@Nullable String> told) {
        final CompletableFuture<@Nullable String> same = CompletableFuture.completedFuture(null);
        snapshot.changes().thenCompose(changes -> snapshot.isSame() ? same : catalog(server).thenCompose(catalog -> {
            final ConsistentReads reads = reads(statement, catalog == null ? latest() : catalog);
            final String why = catalog == null ? "the server does not tell its views" : snapshot.difference(reads, changes);
            final SqlLookups lookups = why == null || catalog == null || statement.text == null ? null
                : SqlLookups.read(statement.text, statement.command.parameters());
            return why == null ? same : keepsSnapshot.get().thenCompose(keeps -> !keeps ? same
                : lookups == null ? CompletableFuture.completedFuture(why)
                : snapshot.missesChangedRows(reads, lookups, changes).thenApply(misses -> misses ? null : why));
        })).whenCompleteAsync((why, failure) -> told.accept(failure == null ? why : "the check has failed: " + failure), session.loop());
    }

    /** Completes with a catalog that has all DDL up to now, or with null. */
    private CompletableFuture<@Nullable ProgramCatalog> catalog(final ServerConnection server) {
        final CompletableFuture<@Nullable ProgramCatalog> catalog = new CompletableFuture<>();
        sessions.programs().read(Math.max(server.link().certified(), session.certified()), server.member, session.loop(),
            sessions.settings().holdMs(), known -> catalog.complete(known == null ? null : known.catalog()));
        return catalog;
    }

    /** Completes with false if the transaction's isolation level gives it no snapshot. */
    private CompletableFuture<Boolean> keepsSnapshot(final ServerConnection server, final int turn) {
        if (!mayAskIsolation || !session.isTurn(turn)) {
            return CompletableFuture.completedFuture(true);
        }
        mayAskIsolation = false;
        final CompletableFuture<Boolean> keeps = new CompletableFuture<>();
        server.rows(ISOLATION, rows -> {
            if (rows == null) {
                // The error may have ended the transaction, as that of a conflict does.
                keeps.completeExceptionally(new IllegalStateException("the server does not tell its isolation level"));
                return;
            }
            final boolean hasNone = !rows.isEmpty() && WITHOUT_SNAPSHOT.contains(String.valueOf(rows.getFirst().getLast()));
            replaced = hasNone && session.isTurn(turn) ? null : replaced;
            keeps.complete(!hasNone);
        });
        return keeps;
    }

    private ProgramCatalog latest() {
        return sessions.programs().latest().catalog();
    }

    private ConsistentReads reads(final Statement statement, final ProgramCatalog catalog) {
        return ConsistentReads.of(statement.command, statement.text, session.state().isOracleMode(), catalog);
    }

    /** {@code prepare} is the command before it, which it may execute without having waited for its answer. */
    private Statement statement(final Command command, final @Nullable Command prepare) {
        final boolean namesNext = command.type != CommandType.QUERY && command.statement == null;
        final byte[] packet = namesNext && prepare != null ? prepare.packet : session.text(command);
        final String schema = command.statement == null ? Preparation.schema(session) : command.statement.schema;
        return new Statement(command, packet == null ? null : SqlText.ofCommand(packet, session.syntax(), session.charset(), schema));
    }
}
