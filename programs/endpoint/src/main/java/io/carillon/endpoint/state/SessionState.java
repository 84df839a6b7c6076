// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.endpoint.state;

import io.carillon.endpoint.command.Command;
import io.carillon.endpoint.command.ParserSettings;
import io.carillon.endpoint.command.ServerConnection;
import io.carillon.endpoint.protocol.CommandType;
import io.carillon.endpoint.protocol.ServerKind;
import io.carillon.endpoint.protocol.ServerStatus;
import io.carillon.endpoint.protocol.SessionChanges;
import io.carillon.endpoint.protocol.WantedChanges;
import io.carillon.endpoint.sql.SqlEffect;
import io.carillon.endpoint.sql.SqlEffects;
import io.carillon.endpoint.sql.SqlScanner;
import io.carillon.endpoint.sql.SqlTraits;
import io.carillon.endpoint.sql.SqlUserLiterals;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.StringJoiner;
import org.jspecify.annotations.Nullable;

/**
 * What a client changed in its session, as its server reports it, and how another server gets the same. What no server reports keeps the
 * session where it is, unless its server can still be asked ({@link SessionInquiry}).
 *
 * <p><b>Threading:</b> the client's event loop.
 */
public final class SessionState implements SessionChanges {
    /** Makes a server report what is kept here. */
    public static final String TRACK = "SET session_track_system_variables='*', session_track_schema=1, session_track_state_change=1,"
        + " session_track_transaction_info='CHARACTERISTICS'";
    public static final String HIDDEN = "state that the server does not name";
    private static final String SET_TRANSACTION = "SET TRANSACTION ";
    /** Words in a SET whose report may be incomplete. */
    private static final List<String> MAY_BE_UNREPORTED = List.of("session_track_", "@@", "char", "collation_");
    private static final int PARSE_ERROR = 1064;
    private static final int LITERALS_MAX = 64;
    private static final int LITERAL_LENGTH_MAX = 16 << 10;
    /** What explains a change that the server has no name for. */
    private static final long UNNAMED = SqlTraits.SETS_USER_VARIABLE | SqlTraits.SETS_SESSION | SqlTraits.TEMPORARY_TABLE
        | SqlTraits.TEXT_PREPARE | SqlTraits.SETS_ROLE | SqlTraits.USE;
    /** What may end one of {@link SessionObjects}. */
    private static final long ENDS = SqlTraits.NAMED_UNLOCK | SqlTraits.TABLE_UNLOCK | SqlTraits.IMPLICIT_COMMIT | SqlTraits.CALLS
        | SqlTraits.MULTIPLE;
    /** A statement with only these traits changes nothing without a report. Others may generate a key, or run a trigger. */
    private static final long REPORTED = SqlTraits.SELECTS | SqlTraits.SHOWS | SqlTraits.ONLY_ALONE | SqlTraits.BEGIN_READ_ONLY
        | SqlTraits.SETS_SESSION | SqlTraits.USE;

    /** Commands that leave nothing in a session, or only what this class and the session's prepared statements keep. */
    private static final Set<Integer> KNOWN_COMMANDS = Set.of(CommandType.INIT_DB, CommandType.FIELD_LIST, CommandType.CREATE_DB,
        CommandType.DROP_DB, CommandType.STATISTICS, CommandType.PROCESS_INFO, CommandType.PROCESS_KILL, CommandType.PING,
        CommandType.CHANGE_USER, CommandType.STMT_PREPARE, CommandType.STMT_RESET, CommandType.SET_OPTION, CommandType.STMT_FETCH,
        CommandType.RESET_CONNECTION, CommandType.DEBUG, CommandType.REFRESH);

    /** MySQL reports this variable after each statement. */
    private static final String STATEMENT_ID = "statement_id";

    private final WantedChanges wanted;
    private final ServerKind kind;
    private final SystemVariables variables = new SystemVariables();
    private final LoginDefaults loginDefaults = new LoginDefaults(variables);
    private final SessionObjects objects = new SessionObjects();
    private final SequenceValues sequences = new SequenceValues();
    private @Nullable String schema;
    private String letters = "";
    private String characteristics = "";
    /** The statement that sets the role; empty: that of the login. */
    private String role = "";
    /** Statements that set user variables to literals, in order. */
    private final List<String> literals = new ArrayList<>();
    private byte @Nullable [] option;
    private int status;
    private boolean resetsTracking;
    /** Variables that were set without a report. */
    private List<String> unreported = List.of();
    /** Times that {@link #TRACK} was sent again, and is not answered. */
    private int retracking;

    // Of the answer that is under way.
    private final Map<String, String> reported = new LinkedHashMap<>(4);
    private boolean isReported;
    private boolean isNamed;
    private boolean isUnnamed;
    private boolean setsClock;
    private boolean setsCharset;
    private @Nullable String collation;

    /** What only the session's server could tell; null: nothing. */
    private @Nullable String unknown;
    /** The server has reported a change without its name, which no statement of the client's own explains. */
    private boolean hasUnnamedReport;
    /** The server's counters do not show all objects that were made in this session. */
    private boolean hasResetCounters;
    private boolean setsGlobals;
    private boolean isInquiryDue;
    /** What keeps the session until it is reset. */
    private @Nullable String pin;
    /** Another connection would have the user of the login. A reset keeps the other user. */
    private boolean hasOtherUser;

    public SessionState(final WantedChanges wanted, final ServerKind kind) {
        this.wanted = wanted;
        this.kind = kind;
    }

    /**
     * The session is new at {@code server}, or has been reset there. {@code proceed} sends the statements that have had to wait, as they do
     * if the first one {@code needsIsolation}.
     */
    public void beginTracking(final ServerConnection server, final boolean needsIsolation, final Runnable proceed) {
        loginDefaults.learnFrom(server, needsIsolation, done -> {
            if (done.errorCode != 0) { // MySQL runs no SET while the password is expired
                pin = "settings that its server did not tell at the login";
                resetsTracking = true;
            }
            if (done.holdsClient) {
                proceed.run();
            }
        });
    }

    /** Adds to the {@code bits} of a server's status what MySQL does not say there. */
    public int syntax(final int bits) {
        return kind == ServerKind.MARIADB ? bits
            : bits | ServerStatus.OF_MYSQL | (variables.hasAnsiQuotes() ? ServerStatus.ANSI_QUOTES : 0);
    }

    /**
     * MySQL keeps its reports for the next OK where an answer ends with an error, or with the older packet behind rows. The session could
     * move before that, with the options of a transaction that is over.
     */
    public void catchUp(final Command answered, final ServerConnection server, final Runnable proceed) {
        if (kind == ServerKind.MYSQL && !characteristics.isEmpty()
            && (answered.errorCode != 0 || answered.rowCount < 0 && server.hasEof())) {
            server.ping(new SessionChanges() {
                @Override
                public void characteristics(final String statements) {
                    SessionState.this.characteristics(statements);
                    endReport();
                }
            }, done -> proceed.run());
        }
    }

    // ---- the server's reports

    @Override
    public void variable(final String name, final String value) {
        if (STATEMENT_ID.equals(name)) {
            return;
        }
        isReported = true;
        isNamed = true;
        if (wanted.set(name, value)) {
            resetsTracking = true;
        } else {
            reported.remove(name);
            reported.put(name, value);
        }
    }

    private void keep(final String name, final String value) {
        switch (name) {
            case SystemVariables.TIMESTAMP -> setsClock = true;
            case "rand_seed1", "rand_seed2" -> {
                unknown = "seed of RAND()";
                pin = kind == ServerKind.MYSQL ? unknown : pin; // it does not tell how far the seed has moved
            }
            // A MySQL node of release 1.0.0 would keep the writes of such a session to itself.
            case "sql_log_bin" -> pin = kind == ServerKind.MYSQL && !"ON".equals(value) && !"1".equals(value) ? "sql_log_bin=0" : pin;
            case SystemVariables.INSERT_ID -> pin = kind == ServerKind.MYSQL ? name : pin; // no statement would take an unused key back
            case "gtid_next" -> pin = "AUTOMATIC".equals(value) ? pin : name;
            // Another server would lack what the session has written to this one alone.
            case "wsrep_on" -> pin = "OFF".equals(value) ? "wsrep_on=OFF" : pin;
            case "wsrep_osu_method" -> pin = "TOI".equals(value) ? pin : "wsrep_OSU_method=" + value;
            case "gtid_seq_no", "wsrep_gtid_seq_no" -> pin = "0".equals(value) ? pin : name; // no server tells whether it is used up
            case SystemVariables.COLLATION, SystemVariables.SQL_MODE, "character_set_client", "character_set_connection" -> {
                setsCharset |= "character_set_connection".equals(name);
                collation = SystemVariables.COLLATION.equals(name) ? value : collation;
                if (!value.equals(variables.get(name)) && literals.stream().anyMatch(text -> text.contains("'") || text.contains("\""))) {
                    unknown = "user variable"; // its literal would be read otherwise
                }
            }
            default -> {
                // the value says all
            }
        }
        variables.put(name, value);
    }

    @Override
    public void schema(final String name) {
        isReported = true;
        isNamed = true;
        schema = name;
        variables.remove("character_set_database");
        variables.remove("collation_database");
    }

    @Override
    public void unnamed() {
        isReported = true;
        isUnnamed = true;
    }

    @Override
    public void transaction(final String now) {
        isReported = true;
        letters = now;
    }

    @Override
    public void characteristics(final String statements) {
        isReported = true;
        if (characteristics.isEmpty() && !statements.startsWith(SET_TRANSACTION)) {
            return;
        }
        final StringJoiner options = new StringJoiner(", ", SET_TRANSACTION, "").setEmptyValue("");
        for (final String statement : statements.split("; ?", -1)) {
            if (!statement.startsWith(SET_TRANSACTION)) {
                // Once the transaction is open, the server tells its access mode as a part of START TRANSACTION.
                List.of("READ ONLY", "READ WRITE").stream().filter(mode -> statement.endsWith(mode) && characteristics.endsWith(mode))
                    .forEach(options::add);
                break;
            }
            options.add(statement.substring(SET_TRANSACTION.length()));
        }
        characteristics = options.toString();
    }

    /** A server has committed the transaction, and its report that {@link #characteristics()} have ended is lost. */
    public void committedUnreported() {
        characteristics = "";
    }

    /** The {@code SET TRANSACTION} that holds for the open transaction, or else for the next one; empty: none. */
    public String characteristics() {
        return characteristics;
    }

    /** Tells whether the client has declared all its transactions to be read-only. */
    public boolean isReadOnly() {
        return variables.isOn("tx_read_only") || variables.isOn("transaction_read_only");
    }

    /** Tells whether the client has turned off its servers' wait for other nodes' commits. */
    public boolean asksForStaleReads() {
        return "0".equals(variables.get(ServerConnection.SYNC_WAIT));
    }

    /** Tells whether a transaction that begins now has {@code REPEATABLE READ}: one snapshot, and no locks for its plain reads. */
    public boolean isRepeatableRead() {
        return isolation().contains("REPEATABLE");
    }

    /** Tells whether the open transaction, or else the next one, locks all rows that it reads. */
    public boolean isSerializable() {
        return isolation().contains("SERIALIZABLE");
    }

    private String isolation() {
        final String set = Objects.requireNonNullElse(variables.get(LoginDefaults.ISOLATION),
            Objects.requireNonNullElse(variables.get(LoginDefaults.ISOLATION_BEFORE_11_1), loginDefaults.isolation()));
        return characteristics.contains("ISOLATION LEVEL") ? characteristics : set;
    }

    /** Tells whether the open transaction wrote to a table that has none. */
    public boolean wroteOutside() {
        return letters.length() > 3 && letters.charAt(3) == 'w';
    }

    /** Tells whether the client changed what its server reports, which the endpoint needs whole. */
    public boolean resetsTracking() {
        return resetsTracking;
    }

    /** Asks for what went unreported, and has all reported again. {@code tracked} hears when that is so. */
    public void trackAgain(final ServerConnection server, final Runnable tracked) {
        final List<String> names = unreported;
        resetsTracking = false;
        unreported = List.of();
        retracking++;
        if (!names.isEmpty()) {
            server.rows(SessionInquiry.systemValues(names), rows -> learn(names, rows == null ? null : rows.getFirst()));
        }
        server.query(TRACK, done -> {
            retracking--;
            if (done.errorCode != 0) {
                learn(names, null);
                resetsTracking = true;
            }
            tracked.run();
        });
    }

    private void learn(final List<String> names, final @Nullable List<@Nullable String> values) {
        if (values == null) {
            unknown = HIDDEN;
            setsGlobals = true;
            return;
        }
        for (int column = 0; column < names.size(); column++) {
            final String value = Objects.requireNonNullElse(values.get(column), "");
            final boolean isOfNames = names.get(column).startsWith("character_set_") && value.equals(variables.get(names.get(column)));
            if (!wanted.set(names.get(column), value) && !isOfNames) {
                keep(names.get(column), value);
            }
        }
        endReport();
    }

    /** The client's character set as {@link SqlScanner#scan} takes it, where that of its login was {@code first}. */
    public int charset(final int first) {
        final String name = variables.get("character_set_client");
        return name == null ? first : SqlScanner.charset(name);
    }

    // ---- the client's commands

    /** A command was answered, be it with an error. {@code text}: the packet with its statement; null: not known. */
    public void done(final Command command, final byte @Nullable [] text) {
        final boolean mayDropTemporary = command.has(SqlTraits.IMPLICIT_COMMIT) && objects.pin() != null;
        hasUnnamedReport |= isUnnamed && !isNamed && !command.has(UNNAMED) && !mayDropTemporary;
        if (!command.isStatement() && command.errorCode == 0) {
            pin = KNOWN_COMMANDS.contains(command.type) ? pin : "command " + command.type + " of the protocol";
            hasResetCounters |= command.type == CommandType.REFRESH;
        }
        if (text != null && command.isStatement() && command.errorCode != PARSE_ERROR) {
            correctReport(command, text);
        }
        final boolean keptLiterals = keepLiteralsBesideSettings(command);
        if (!reported.isEmpty()) {
            reported.forEach(this::keep);
            reported.clear();
        }
        if (collation != null && setsCharset) {
            variables.put(SystemVariables.COLLATION, collation); // one report has its variables in any order
        }
        if (command.isStatement() && (command.errorCode != PARSE_ERROR || command.has(SqlTraits.MULTIPLE))) {
            noteUnreported(command);
            if (!keptLiterals) {
                noteAssignments(command);
            }
            noteEffects(command, text);
        }
        option = command.type == CommandType.SET_OPTION && command.errorCode == 0 ? command.packet : option;
        status = command.status == Command.NOT_SAID ? status : command.status;
        endReport();
    }

    private void endReport() {
        if (setsClock) {
            unknown = SystemVariables.TIMESTAMP; // reported as a number also where the clock runs
        }
        isReported = false;
        isNamed = false;
        isUnnamed = false;
        setsClock = false;
        setsCharset = false;
        collation = null;
    }

    /**
     * A server reports the values of {@code SET STATEMENT} as if they stayed, and a change of its tracking by the new rules. It does not
     * report {@code SET @@name} without a scope, the collation of {@code SET CHARACTER SET}, or in 11.8 one beside {@code SET NAMES}.
     */
    private void correctReport(final Command command, final byte[] text) {
        final boolean sets = command.has(SqlTraits.SETS_SESSION) && (command.errorCode == 0 || command.has(SqlTraits.MULTIPLE));
        final boolean isUntracked = sets && (retracking > 0 || MAY_BE_UNREPORTED.stream().anyMatch(word -> Texts.mentions(text, word)));
        if (!isUntracked && (reported.isEmpty() || !Texts.mentions(text, "statement"))) {
            return;
        }
        final List<String> assigned = new ArrayList<>();
        for (final SqlEffect effect : effects(command, text).all()) {
            if (effect.kind() == SqlEffect.Kind.ASSIGN) {
                assigned.add(effect.name());
            } else if (effect.kind() == SqlEffect.Kind.ASSIGN_FOR_STATEMENT) {
                reported.remove(effect.name());
            }
        }
        if (sets && !assigned.isEmpty() && (command.has(SqlTraits.MULTIPLE) || !reported.keySet().containsAll(assigned))) {
            resetsTracking = true;
            unreported = assigned;
        }
    }

    private void noteUnreported(final Command command) {
        final boolean isWithheld = command.errorCode == 0 && !isReported && command.status != Command.NOT_SAID
            && (command.status & ServerStatus.SESSION_STATE_CHANGED) != 0;
        if (isWithheld && (command.status & ServerStatus.IN_TRANSACTION) == 0) {
            characteristics = ""; // the statement was the transaction that they were for
        }
        final long traits = command.traits & ~SqlTraits.IMPLICIT_COMMIT & ~SqlTraits.TIMES;
        final boolean mayChangeUnreported = traits == 0 || (traits & ~REPORTED) != 0;
        isInquiryDue |= mayChangeUnreported || command.errorCode != 0 || setsCharset;
        if (mayChangeUnreported && kind == ServerKind.MARIADB) {
            sequences.mayHaveDrawn();
        }
        if (command.has(SqlTraits.SEQUENCE) && command.has(SqlTraits.LOOKS_BACK)) {
            sequences.asked();
        }
        setsGlobals |= command.has(SqlTraits.SETS_SESSION) && command.errorCode == 0 && command.mentions("global");
        if (command.has(SqlTraits.INSERTS) && command.key() != 0) {
            variables.zero(SystemVariables.INSERT_ID);
        }
    }

    private void noteAssignments(final Command command) {
        if (!command.has(SqlTraits.SETS_USER_VARIABLE | SqlTraits.SETS_ROLE)) {
            return;
        }
        final byte[] packet = command.type == CommandType.QUERY && command.errorCode == 0 ? command.packet : null;
        final String text = packet != null && packet.length <= LITERAL_LENGTH_MAX ? Texts.statement(packet) : null;
        if (command.traits == SqlTraits.SETS_ROLE && text != null) {
            role = text;
        } else if (!command.has(SqlTraits.SETS_LITERALS) || !keepLiterals(text)) {
            unknown = command.has(SqlTraits.SETS_ROLE) ? "role" : "user variable";
        }
    }

    /** The server has read these literals before it applied the settings, so they come first for {@link #keep}, too. */
    private boolean keepLiteralsBesideSettings(final Command command) {
        final byte[] packet = command.packet;
        if ((command.traits & ~SqlTraits.IMPLICIT_COMMIT) != (SqlTraits.SETS_USER_VARIABLE | SqlTraits.SETS_SESSION)
            || command.type != CommandType.QUERY || command.errorCode != 0 || packet == null || packet.length > LITERAL_LENGTH_MAX) {
            return false;
        }
        final String text = Texts.statement(packet);
        return text != null && keepLiterals(SqlUserLiterals.of(text));
    }

    private boolean keepLiterals(final @Nullable String text) {
        if (text == null || literals.size() >= LITERALS_MAX) {
            return false;
        }
        literals.remove(text);
        literals.add(text);
        return true;
    }

    private void noteEffects(final Command command, final byte @Nullable [] text) {
        final boolean mayEnd = command.has(ENDS) && objects.pin() != null;
        final boolean mayFlush = command.isDefinition() && command.mentions("flush");
        final boolean mayAuthorize = command.has(SqlTraits.CALLS) && command.has(SqlTraits.SETS_SESSION); // or set a resource group
        if (!command.has(SessionObjects.MAKES) && !mayEnd && !mayFlush && !mayAuthorize && !setsClock && !setsCharset) {
            return;
        }
        final SqlEffects effects = text == null ? null : effects(command, text);
        if (effects == null || !effects.isCertain()) {
            objects.unread(command);
        }
        if (effects == null) {
            return;
        }
        final boolean mayBranch = command.has(SqlTraits.MULTIPLE) && command.has(SqlTraits.CALLS);
        final boolean isDone = command.errorCode == 0 && effects.isCertain() && !mayBranch;
        for (final SqlEffect effect : effects.all()) {
            apply(command, effect, isDone);
        }
    }

    private SqlEffects effects(final Command command, final byte[] text) {
        return new SqlEffects(text, syntax(status), charset(0), () -> Objects.requireNonNullElse(command.firstText(), SqlEffect.UNKNOWN));
    }

    private void apply(final Command command, final SqlEffect effect, final boolean isDone) {
        switch (effect.kind()) {
            case FLUSH_STATUS -> hasResetCounters = true;
            case SET_RESOURCE_GROUP -> pin = "SET RESOURCE GROUP";
            case AUTHORIZE -> {
                hasOtherUser = true;
                resetsTracking = true; // the server resets the session
            }
            case COLLATE -> {
                if (effect.name().isEmpty() ? setsCharset : isDone && !command.has(SqlTraits.MULTIPLE)) {
                    variables.setNames(effect.name());
                    if (collation != null) {
                        variables.put(SystemVariables.COLLATION, collation);
                    }
                } else if (setsCharset) {
                    unknown = "collation";
                }
            }
            case STOP_CLOCK, START_CLOCK -> {
                if (isDone && !command.has(SqlTraits.MULTIPLE)) {
                    setsClock = false;
                    if (effect.kind() == SqlEffect.Kind.START_CLOCK) {
                        variables.zero(SystemVariables.TIMESTAMP);
                    }
                }
            }
            default -> objects.apply(command, effect, Objects.requireNonNullElse(schema, ""), isDone);
        }
    }

    // ---- for another server

    /** Why the session cannot go on at another server although its own still answers; null: it can. */
    public @Nullable String pinnedWhileAlive() {
        final String always = held();
        // Without autocommit such a write begins a transaction that the status does not show, and whose ROLLBACK warns.
        return always != null ? always : wroteOutside() ? "write to a table without transactions"
            : variables.recordsStatements() ? "optimizer trace or profiling" : null;
    }

    private @Nullable String held() {
        final String object = objects.pin();
        return hasOtherUser ? "SET SESSION AUTHORIZATION" : object != null ? object : letters.endsWith("L") ? "table lock"
            : sequences.pins() ? "LASTVAL" : pin;
    }

    /** The same when its server is gone. */
    public @Nullable String pinned() {
        final String always = held();
        return always != null ? always : unknown != null ? unknown : retracking > 0 ? HIDDEN : null;
    }

    /** Why a transaction that lost a conflict must not be replayed in this session; null: it may. */
    public @Nullable String obstacleToReplay() {
        return wroteOutside() ? "a write to a table that has no transactions"
            : hasSeed() ? "a seed of RAND(), which has moved on"
            : hasOtherUser ? "SET SESSION AUTHORIZATION" : null;
    }

    private boolean hasSeed() {
        return variables.get("rand_seed1") != null || variables.get("rand_seed2") != null;
    }

    /** Tells whether {@code SET SESSION AUTHORIZATION} may have given the session another user than that of its login. */
    public boolean hasOtherUser() {
        return hasOtherUser;
    }

    /** Tells whether the server has reported a change that no statement of the client's own explains. */
    public boolean hasUnnamedReport() {
        return hasUnnamedReport;
    }

    /** The session has moved with whatever {@link #hasUnnamedReport} was about. */
    public void forgetReport() {
        hasUnnamedReport = false;
    }

    public SequenceValues sequences() {
        return sequences;
    }

    public boolean isOracleMode() {
        final String mode = variables.get(SystemVariables.SQL_MODE);
        return mode != null && mode.contains("ORACLE");
    }

    /** Tells whether a plain COMMIT also begins the next transaction or closes the connection, by {@code completion_type}. */
    public boolean commitDoesMore() {
        return !"NO_CHAIN".equals(Objects.requireNonNullElse(variables.get("completion_type"), "NO_CHAIN"));
    }

    public ParserSettings parserSettings() {
        return variables.parserSettings();
    }

    /** The default schema; null: that of the login. */
    public @Nullable String defaultSchema() {
        return schema;
    }

    /** The default schema for a login; null: that of the first one. */
    public @Nullable String schema() {
        return role.isEmpty() || schema == null ? schema : ""; // perhaps only the role may use it
    }

    /** Statements after which another server's session is the same, but for user variables. */
    public List<String> restoring() {
        final String use = role.isEmpty() || schema == null || schema.isEmpty() ? "" : "USE " + Texts.name(schema);
        final List<String> statements = new ArrayList<>(List.of(TRACK, role, use, loginDefaults.isolationStatement(), variables.statement(),
            characteristics));
        statements.removeIf(String::isEmpty);
        return statements;
    }

    /** The command that last allowed or forbade several statements in one text; null: none did. */
    public byte @Nullable [] option() {
        return option;
    }

    /** Statements that set the user variables again, as far as they were literals. */
    public List<String> literals() {
        return literals;
    }

    /** The session goes on at another server; {@code from} is null where that is gone. */
    public void serverChanged(final @Nullable ServerConnection from, final ServerConnection to) {
        objects.countAnew();
        sequences.serverChanged(from, to);
        hasResetCounters = false;
    }

    // ---- for who asks its server

    /** Tells whether {@link #trackAgain} still waits for its answers. */
    boolean awaitsValues() {
        return retracking > 0;
    }

    /** Tells whether the client's own statements have left something that only the server could tell. */
    boolean hasUnknown() {
        return unknown != null;
    }

    /** Tells whether the server may know more than is kept here. */
    boolean isInquiryDue() {
        return isInquiryDue || unknown != null || setsGlobals;
    }

    SystemVariables variables() {
        return variables;
    }

    /** Tells whether system variables may differ from those of a new session without a report. */
    boolean setsGlobals() {
        return setsGlobals;
    }

    boolean hasResetCounters() {
        return hasResetCounters;
    }

    SessionObjects objects() {
        return objects;
    }

    /** The session stays at its server until it is reset. */
    void pin(final String why) {
        pin = why;
    }

    /**
     * The server has told all that was in doubt. {@code roles}: as {@code SET ROLE} takes them; {@code mayHaveSetRole}: in SQL not read;
     * {@code userVariables}: statements that set them.
     */
    void told(final String roles, final boolean mayHaveSetRole, final List<String> userVariables) {
        isInquiryDue = false;
        if (!role.isEmpty() || "role".equals(unknown) || mayHaveSetRole) {
            role = "SET ROLE " + roles;
        }
        final boolean fits = userVariables.stream().mapToInt(String::length).sum() <= LITERAL_LENGTH_MAX;
        literals.clear();
        literals.addAll(fits ? userVariables : List.of());
        unknown = !fits ? "user variable" : hasSeed() ? "seed of RAND()" : null;
        setsGlobals = false;
    }

    /** Another user has it, and the schema and role are those of his login. */
    public void forgetSchema() {
        schema = null;
        role = "";
        hasOtherUser = false;
    }

    /** The session begins anew by a command of that {@code type}, with the user and the role that it has. */
    public void reset(final int type) {
        loginDefaults.resetBy(type);
        variables.clear();
        objects.clear();
        sequences.clear();
        literals.clear();
        letters = "";
        characteristics = "";
        unknown = null;
        hasUnnamedReport = false;
        hasResetCounters = false;
        setsGlobals = false;
        isInquiryDue = false;
        pin = null;
    }
}
