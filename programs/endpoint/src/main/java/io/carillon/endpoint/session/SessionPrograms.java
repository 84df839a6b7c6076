// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.endpoint.session;

import io.carillon.endpoint.command.Command;
import io.carillon.endpoint.command.PreparedStatement;
import io.carillon.endpoint.command.ServerConnection;
import io.carillon.endpoint.login.Credentials;
import io.carillon.endpoint.programs.ProgramCatalog;
import io.carillon.endpoint.programs.ProgramCatalogs;
import io.carillon.endpoint.programs.ProgramHistory;
import io.carillon.endpoint.programs.ProgramUses;
import io.carillon.endpoint.protocol.CommandType;
import io.carillon.endpoint.sql.ProgramEffects;
import io.carillon.endpoint.sql.SqlFacts;
import io.carillon.endpoint.sql.SqlName;
import io.carillon.endpoint.sql.SqlNames;
import io.carillon.endpoint.sql.SqlProgram;
import io.carillon.endpoint.sql.SqlText;
import io.carillon.endpoint.sql.SqlTraits;
import io.carillon.endpoint.state.SequenceValues;
import io.carillon.wsrep.ClusterMember;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.IntConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Tells what triggers, routines, views and dynamic SQL may have left in a session, before it moves, fails over or replays a transaction.
 * An ordinary statement only adds its names to a set; the {@link ProgramCatalogs} are asked when the answer is needed.
 *
 * <p><b>Threading:</b> the client's event loop.
 */
final class SessionPrograms {
    private static final int PARSE_ERROR = 1064;
    /** A move or a replay waits no longer for the catalog, since it can do without. Tests on a busy machine allow more. */
    private static final long PATIENCE_MS = Long.getLong("carillon.endpoint.catalog_patience_ms", 1000);
    /** The effects with which a server may report a change of the session without naming it. */
    private static final int REPORTED = ProgramEffects.LASTING | ProgramEffects.ON_FAILURE | ProgramEffects.RESTORED_SETTING;
    /** A rollback does not undo these, so the replay would find or leave another session than the first run. */
    private static final int NOT_REPLAYABLE = ProgramEffects.LASTING | ProgramEffects.RELEASES_LOCK | ProgramEffects.READS_LASTVAL;
    private static final String LOST_VALUE = "it asks for the last value of a sequence, which its former server may have had";

    private final ClientSession session;
    private final ProgramCatalogs catalogs;
    /** Of the statements since the session was last known to have nothing of a program's. */
    private final ProgramUses uses = new ProgramUses();
    /** None of those statements has seen DDL beyond this seqno; -1 where that is not known. */
    private long seqno = -1;
    /** As of the beginning of the statement that runs. */
    private String schema = "";
    private int status;
    private int charset;
    private boolean isOracle;
    private int edition;
    /** The schema that a login named, decoded once. */
    private String loginSchema = "";
    private @Nullable Credentials loginSchemaOf;

    // What pinned() has found last, and from what.
    private @Nullable String pinned;
    private @Nullable ProgramHistory pinnedIn;
    private int pinnedAt;

    SessionPrograms(final ClientSession session, final ProgramCatalogs catalogs) {
        this.session = session;
        this.catalogs = catalogs;
    }

    // ---- the client's statements

    /**
     * Adds to the {@code traits} of a call or query what keeps it from running at the server for reads. It gets
     * {@link SqlTraits#NAMED_LOCK} if it reaches a program with {@code GET_LOCK}, since such a lock excludes others only at the writer. It
     * gets {@link SqlFacts#MAY_ASK_ANY_LASTVAL} since the writer has the session's last values.
     */
    long withNeedsOfPrograms(final long traits, final byte @Nullable [] packet) {
        final ProgramCatalog catalog = catalogs.latest().catalog();
        final boolean mayLock = takesLock(catalog.anyEffects()) && (traits & (SqlTraits.CALLS | SqlTraits.SELECTS)) != 0
            && (traits & SqlTraits.IMPLICIT_COMMIT) == 0;
        if (packet == null || !mayLock && !mayBuildSqlForSequences(traits, catalog)) {
            return traits;
        }
        final int effects = catalog.effects(SqlText.ofCommand(packet, session.syntax(), session.charset(), defaultSchema()), false);
        if ((effects & ProgramEffects.BUILDS_SQL) != 0 && mayBuildSqlForSequences(traits, catalog)) {
            return traits | SqlFacts.MAY_ASK_ANY_LASTVAL;
        }
        final boolean isRead = (effects & ProgramEffects.UNREADABLE) == 0;
        return mayLock && isRead && takesLock(effects) ? traits & ~SqlTraits.SELECTS | SqlTraits.NAMED_LOCK : traits;
    }

    private static boolean mayBuildSqlForSequences(final long traits, final ProgramCatalog catalog) {
        return (traits & (SqlTraits.CALLS | SqlTraits.TEXT_PREPARE)) != 0 && (catalog.anyEffects() & ProgramEffects.SEQUENCE) != 0;
    }

    private static boolean takesLock(final int effects) {
        return (ProgramEffects.afterFailure(effects) & ProgramEffects.NAMED_LOCK) != 0;
    }

    /** A statement of the client's goes to the server. It may change the settings under which its own text must be read. */
    void sending() {
        schema = defaultSchema();
        status = session.syntax();
        charset = session.charset();
        isOracle = session.state().isOracleMode();
        edition = catalogs.latest().edition();
    }

    private String defaultSchema() {
        final String changed = session.state().defaultSchema();
        if (changed == null && session.credentials() != loginSchemaOf) {
            loginSchemaOf = session.credentials();
            loginSchema = Preparation.schema(session);
        }
        return changed != null ? changed : loginSchema;
    }

    /** The client has the answer to {@code command}, be it an error. */
    void answered(final Command command) {
        final boolean isUnparsed = command.errorCode == PARSE_ERROR && !command.isBegun && !command.mentions("call")
            && !command.mentions("execute"); // else the error may be that of dynamic SQL, in the middle of a program
        final ServerConnection server = command.sentTo;
        if (server == null || !command.isStatement() || command.has(SqlTraits.ONLY_ALONE) || isUnparsed
            || command.has(SqlTraits.KILL) && !command.has(SqlTraits.MULTIPLE)
            || command.type != CommandType.QUERY && command.statement == null) {
            return;
        }
        seqno = server.link().certified() < 0 ? -1 : Math.max(seqno, server.link().certified());
        if (command.has(SqlTraits.SEQUENCE)) {
            session.state().sequences().drewAt(server);
        }
        final byte[] packet = session.text(command);
        final boolean hasSeveralResults = command.isBegun && !command.has(SqlTraits.LOCAL_FILE);
        if (packet == null) {
            uses.addAnyName(edition);
            uses.addEffects(hasSeveralResults ? ProgramEffects.UNKNOWN | ProgramEffects.UNLISTED : 0);
            return;
        }
        final SqlText text = SqlText.ofCommand(packet, status, charset, command.statement == null ? schema : command.statement.schema);
        if (!command.has(SqlTraits.IMPLICIT_COMMIT) || hasSeveralResults || !SqlProgram.isDefinition(text)) {
            uses.add(text, isOracle, command.errorCode != 0, edition);
        } else if (command.errorCode == 0) {
            catalogs.defined(seqno, server.member, session.loop());
        }
    }

    /** The server has reset the session, or the session has moved with all that programs had left in it. */
    void clear() {
        uses.clear();
    }

    /** What keeps another server from taking over after a failure, as far as the last catalog shows it; null: nothing. */
    @Nullable String pinned() {
        final ProgramHistory history = catalogs.latest();
        if (history != pinnedIn || uses.changes() != pinnedAt) {
            final int effects = uses.effects(history, seqno) & ProgramEffects.LASTING;
            pinned = effects == 0 ? null : ProgramEffects.describe(effects);
            pinnedIn = history;
            pinnedAt = uses.changes();
        }
        return pinned;
    }

    // ---- before a move, a failover and a replay

    /** Gives {@code told} the {@link ProgramEffects} that the session may have at {@code present}, which still answers. */
    void beforeMove(final ServerConnection present, final IntConsumer told) {
        read(uses, seqno, nearest(present.member, seqno), PATIENCE_MS, history -> told.accept(effects(history)));
    }

    /** The session has lost its server, and logs in at {@code next}: the catalog is read meanwhile. */
    void readAhead(final ClusterMember next) {
        if (uses.hasNames() && catalogs.covering(seqno) == null) {
            catalogs.readAhead(seqno, nearest(next, seqno), session.loop());
        }
    }

    /**
     * The session has come to {@code next} after a failure, and is about to send the {@code unanswered} commands again. {@code told} gets
     * why it cannot go on, or null.
     */
    void afterFailure(final ServerConnection next, final List<Command> unanswered, final Consumer<@Nullable String> told) {
        read(uses, seqno, next.member, session.sessions().settings().holdMs(), history -> {
            if (session.serverOrNull() != next) {
                return; // that server is lost, too, and another failover has begun
            }
            final int effects = effects(history);
            noteDraws(effects);
            final List<Command> again = new ArrayList<>(session.journal().commands());
            again.addAll(unanswered);
            final boolean asksLostValue = session.state().sequences().isInDoubt()
                && again.stream().anyMatch(command -> !askedSequences(command, command.statement).isEmpty()
                    || mayAskAnyLostValue(command, command.statement, next));
            told.accept((effects & ProgramEffects.LASTING) != 0
                ? "its server is gone, and with it what no other one has: " + ProgramEffects.describe(effects)
                : asksLostValue ? LOST_VALUE : null);
        });
    }

    /** The session has moved with the {@code effects} that {@link #beforeMove} gave. */
    void moved(final int effects) {
        noteDraws(effects);
        session.state().forgetReport();
        clear();
    }

    private void noteDraws(final int effects) {
        if ((effects & ProgramEffects.DRAWS_SEQUENCE) != 0) {
            session.state().sequences().mayHaveDrawnBefore();
        }
    }

    /** Gives {@code told} the reason why the open transaction, up to the {@code refused} command, must not be replayed; or null. */
    void beforeReplay(final Command refused, final Consumer<@Nullable String> told) {
        final ProgramUses its = new ProgramUses();
        final List<Command> commands = new ArrayList<>(session.journal().commands());
        commands.add(refused);
        for (final Command command : commands) {
            final SqlText text = text(command, command.statement);
            if (text != null) {
                its.add(text, isOracle, true, edition); // a conflict ends a program anywhere, also in the replay
            } else if (command.isStatement()) {
                its.addAnyName(edition);
            }
        }
        final ServerConnection present = session.server();
        final long now = present.link().certified();
        read(its, now, nearest(present.member, now), PATIENCE_MS, history -> told.accept(history == null ? "programs that could not be read"
            : (its.effects(history, now) & NOT_REPLAYABLE) != 0 ? "a trigger, view or default that changes the session"
            : mayUseSeed(commands, history) ? "RAND(), whose seed dynamic SQL may have set" : null));
    }

    private boolean mayUseSeed(final List<Command> commands, final ProgramHistory history) {
        return (uses.effects(history, seqno) & ProgramEffects.BUILDS_SQL) != 0
            && commands.stream().anyMatch(command -> command.mentions("rand"));
    }

    private void read(final ProgramUses used, final long needed, final ClusterMember member, final long patienceMs,
        final Consumer<@Nullable ProgramHistory> told) {
        if (used.hasNames()) {
            catalogs.read(needed, member, session.loop(), patienceMs, told);
        } else {
            told.accept(catalogs.latest());
        }
    }

    /** The server on this machine if it has applied {@code needed}, since a login there costs least; else the {@code other} one. */
    private ClusterMember nearest(final ClusterMember other, final long needed) {
        final ClusterMember reader = session.sessions().reader(session.sessions().cluster().view());
        return reader != null && reader.isSelf() && !other.isSelf() && needed >= 0 && catalogs.covering(needed) == null
            && session.sessions().cluster().released(needed, 0).getNow(false) ? reader : other;
    }

    /** {@code history} is null where it could not be read. */
    private int effects(final @Nullable ProgramHistory history) {
        final ProgramHistory known = history == null ? catalogs.latest() : history;
        final int effects = uses.effects(known, seqno);
        final boolean isUnexplained = session.state().hasUnnamedReport() && (effects & REPORTED) == 0;
        if (history != null && !isUnexplained && (effects & ProgramEffects.UNREADABLE) == 0) {
            return effects;
        }
        return effects | ProgramEffects.UNKNOWN | known.catalog().anyEffects() & ProgramEffects.UNLISTED; // it may have called any
    }

    // ---- LASTVAL

    /**
     * True: {@code command}, which executes {@code statement} if that is not null, has to wait while the server is asked for the last
     * values that it needs. The session then resumes or ends.
     */
    boolean checksLastValues(final Command command, final @Nullable PreparedStatement statement, final ServerConnection present) {
        final SequenceValues sequences = session.state().sequences();
        if (!sequences.isInDoubt()) {
            return false;
        }
        if (mayAskAnyLostValue(command, statement, present)) {
            session.end("it runs SQL that is built at run time, which may ask for the last value of a sequence that its former server had");
            return true;
        }
        final Set<SqlName> asked = askedSequences(command, statement);
        if (sequences.hasValues(asked)) {
            return false;
        }
        final int turn = session.hold(SessionPhase.RESTORING);
        sequences.check(asked, present, hasAll -> {
            if (session.isTurn(turn) && hasAll) {
                session.resume();
            } else if (session.isTurn(turn)) {
                session.end(LOST_VALUE);
            }
        });
        return true;
    }

    private boolean mayAskAnyLostValue(final Command command, final @Nullable PreparedStatement statement, final ServerConnection server) {
        final ProgramCatalog catalog = catalogs.latest().catalog();
        final SqlText text = mayBuildSqlForSequences(command.traits, catalog) && session.state().sequences().mayLackAny(server)
            ? text(command, statement) : null;
        return text != null && !SqlProgram.isDefinition(text)
            && (catalog.effects(text, session.state().isOracleMode()) & ProgramEffects.BUILDS_SQL) != 0;
    }

    /** The sequences for whose last value {@code command} or its programs ask. */
    private Set<SqlName> askedSequences(final Command command, final @Nullable PreparedStatement statement) {
        final ProgramCatalog catalog = catalogs.latest().catalog();
        final boolean asksItself = command.has(SqlTraits.SEQUENCE) && command.has(SqlTraits.LOOKS_BACK);
        final boolean mayReachOne = (catalog.anyEffects() & ProgramEffects.READS_LASTVAL) != 0;
        final boolean mayAsk = asksItself || mayReachOne || command.has(SqlTraits.CALLS | SqlTraits.TEXT_PREPARE);
        final SqlText text = mayAsk ? text(command, statement) : null;
        if (text == null || command.has(SqlTraits.IMPLICIT_COMMIT) && SqlProgram.isDefinition(text)) {
            return Set.of();
        }
        if (!asksItself && (SqlNames.keys(text, key -> { }) & SqlNames.HAS_CODE) == 0) {
            return mayReachOne ? catalog.askedSequences(SqlNames.of(text)) : Set.of();
        }
        final SqlProgram code = SqlProgram.sent(text, session.state().isOracleMode());
        final Set<SqlName> asked = new LinkedHashSet<>(code.askedSequences());
        asked.addAll(catalog.askedSequences(code.names()));
        return asked;
    }

    /** The text of a statement under the session's present settings; null where it is no statement, or was not kept. */
    @Nullable SqlText text(final Command command, final @Nullable PreparedStatement statement) {
        final Command prepare = statement != null ? statement.prepare : command.type == CommandType.QUERY ? command
            : session.server().preparing();
        final byte[] packet = command.isStatement() && prepare != null ? prepare.packet : null;
        return packet == null ? null
            : SqlText.ofCommand(packet, session.syntax(), session.charset(), statement == null ? defaultSchema() : statement.schema);
    }
}
