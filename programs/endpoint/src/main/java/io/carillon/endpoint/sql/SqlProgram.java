// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.endpoint.sql;

import io.carillon.endpoint.protocol.ServerStatus;
import io.carillon.endpoint.sql.ProgramFlow.Kind;
import io.carillon.endpoint.sql.SqlName.Access;
import java.nio.charset.StandardCharsets;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.Set;

/**
 * Reads the text of a routine, a trigger, a view, a client's block or dynamic SQL: what it may do to its session ({@link ProgramEffects}),
 * and which names it uses. Only statements that are known to leave nothing in a session count as harmless.
 */
public final class SqlProgram {
    private static final int DYNAMIC_DEPTH_MAX = 3;
    private static final Set<String> HARMLESS = Set.of("(", "select", "values", "table", "with", "insert", "replace", "update", "delete",
        "do", "checksum", "savepoint", "release", "signal", "resignal", "raise", "commit", "rollback", "show", "help", "desc", "describe",
        "explain", "analyze", "open", "close", "fetch", "null", "truncate", "grant", "revoke", "optimize", "repair", "check", "kill",
        "cache", "change", "purge", "reset", "stop", "install", "uninstall", "shutdown", "unlock", "alter", "rename");
    private static final Set<String> WRITING = Set.of("insert", "replace", "update", "delete", "load", "truncate", "create", "alter",
        "drop", "rename", "import", "grant", "revoke", "optimize", "repair", "analyze", "lock", "xa");
    private static final Set<String> DEFINED = Set.of("procedure", "function", "trigger", "event", "package", "view");
    /** A server restores these when a stored program returns. */
    private static final Set<String> RESTORED = Set.of("sql_mode", "character_set_client", "character_set_connection",
        "collation_connection");
    /** Variables without a global value, and what SET changes besides variables. A server does not list them among a session's own. */
    private static final Set<String> UNLISTED = Set.of("timestamp", "insert_id", "rand_seed1", "rand_seed2", "pseudo_thread_id",
        "pseudo_slave_mode", "gtid_seq_no", "wsrep_gtid_seq_no", "default_master_connection", "skip_replication",
        "skip_parallel_replication", "auto_increment_increment", "auto_increment_offset", "character_set_database", "collation_database",
        "wsrep_on", "wsrep_osu_method", "role", "authorization", "path", "sql_log_bin", "gtid_next", "resource", "pseudo_replica_mode");
    private static final Set<String> QUOTING = Set.of("sql_mode", "names", "charset", "character", "character_set_client");
    private static final String INSERT = "insert";
    private static final String SELECT = "select";
    private static final String WRITE = "write";
    private static final String NEXT_TRANSACTION = "next transaction";

    private final Set<SqlName> names = new LinkedHashSet<>();
    private final Set<SqlName> askedSequences = new LinkedHashSet<>();
    private final Set<String> assignedColumns = new LinkedHashSet<>();
    private int effects;
    private boolean catchesErrors;

    private SqlProgram() {
    }

    /** Reads a stored program. {@code parameters} is its list of parameters without the parentheses, as {@code mysql.proc} has it. */
    public static SqlProgram stored(final String body, final String parameters, final String sqlMode, final String schema) {
        final SqlProgram program = new SqlProgram();
        final Reading reading = program.new Reading(SqlText.ofDefinition(body, sqlMode, schema), sqlMode.contains("ORACLE"), true, 0);
        reading.declareParameters(SqlText.ofDefinition(parameters, sqlMode, schema));
        reading.read();
        return program;
    }

    /** Reads a text that a client has sent; {@code isOracle}: under {@code sql_mode=ORACLE}. */
    public static SqlProgram sent(final SqlText text, final boolean isOracle) {
        final SqlProgram program = new SqlProgram();
        program.new Reading(text, isOracle, false, 0).read();
        return program;
    }

    /** Tells whether a text begins with the definition of a stored program or a view, which stores code without running it. */
    public static boolean isDefinition(final SqlText text) {
        final SqlTokens tokens = new SqlTokens();
        text.giveTo(tokens);
        final SqlPhrase phrase = new SqlPhrase();
        phrase.read(tokens);
        final int what = phrase.find(1, "table", "index", "sequence", "database", "schema", "user", "role", "server", "procedure",
            "function", "trigger", "event", "package", "view");
        return (phrase.is(0, "create") || phrase.is(0, "alter")) && DEFINED.contains(phrase.word(what));
    }

    /** What its own statements may do, without the programs that they reach by {@link #names}. */
    public int effects() {
        return effects;
    }

    public Set<SqlName> names() {
        return names;
    }

    /** The sequences of {@link ProgramEffects#READS_LASTVAL}. */
    public Set<SqlName> askedSequences() {
        return askedSequences;
    }

    /** The columns, in small letters, that a trigger may assign as {@code NEW.column}. */
    public Set<String> assignedColumns() {
        return assignedColumns;
    }

    /** Tells whether it may go on after a program that it reaches has failed. */
    public boolean catchesErrors() {
        return catchesErrors;
    }

    /** One pass over a text. Dynamic SQL within the text gets a pass of its own. */
    private final class Reading {
        private final SqlText text;
        private final boolean isOracle;
        private final boolean isStored;
        private final int dynamicDepth;
        private final SqlTokens tokens = new SqlTokens();
        private final SqlPhrase phrase = new SqlPhrase();
        private final ProgramFlow flow = new ProgramFlow();
        private final Set<String> locals = new HashSet<>();
        private boolean mayExitEarly;

        Reading(final SqlText text, final boolean isOracle, final boolean isStored, final int dynamicDepth) {
            this.text = text;
            this.isOracle = isOracle;
            this.isStored = isStored;
            this.dynamicDepth = dynamicDepth;
        }

        void declareParameters(final SqlText list) {
            final SqlPhrase parameters = new SqlPhrase();
            list.giveTo(tokens);
            parameters.read(tokens);
            for (int at = 0; at < parameters.size(); at = parameters.find(at, ",") + 1) {
                locals.add(parameters.folded(Set.of("in", "out", "inout").contains(parameters.word(at)) ? at + 1 : at));
            }
        }

        void read() {
            names.addAll(SqlNames.of(text));
            final int findings = SqlNames.keys(text, key -> { });
            catchesErrors |= (findings & SqlNames.HIDES_ERRORS) != 0;
            text.giveTo(tokens);
            while (phrase.read(tokens)) {
                int at = 0;
                while (at < phrase.size()) {
                    at = step(at);
                }
                flow.statementEnded();
            }
            effects |= mayExitEarly || isOracle ? ProgramEffects.afterFailure(flow.effects()) : flow.effects();
            effects |= tokens.isDoubtful() || (findings & SqlNames.INCOMPLETE) != 0 ? ProgramEffects.UNKNOWN : 0;
        }

        /** Reads the head of a block, or a whole statement, and returns the index behind it. */
        private int step(final int begin) {
            if (isOracle && phrase.is(begin, "<", "<")) {
                return begin + 5; // <<label>>
            }
            final boolean hasLabel = phrase.isIdentifier(begin) && phrase.is(begin + 1, ":") && !isOracle;
            final String label = hasLabel ? phrase.folded(begin) : "";
            final int at = hasLabel ? begin + 2 : begin;
            return switch (phrase.word(at)) {
                case "begin" -> {
                    if (at + 1 == phrase.size() || phrase.is(at + 1, "work")) {
                        yield phrase.size();
                    }
                    flow.enter(Kind.COMPOUND, label);
                    yield phrase.is(at + 1, "not", "atomic") ? at + 3 : at + 1;
                }
                case "if" -> condition(at + 1);
                case "case" -> {
                    final int when = expression(at + 1, phrase.find(at + 1, "when"));
                    flow.enter(Kind.BRANCH, "");
                    yield when;
                }
                case "elseif", "elsif", "when" -> {
                    flow.leave();
                    yield condition(at + 1);
                }
                case "else" -> {
                    flow.nextBranch();
                    yield at + 1;
                }
                case "loop", "repeat" -> {
                    flow.enter(Kind.LOOP, label);
                    yield at + 1;
                }
                case "while", "for" -> {
                    flow.enter(Kind.LOOP, label);
                    yield expression(at + 1, phrase.find(at + 1, isOracle ? "loop" : "do")) + 1;
                }
                case "until", "end" -> {
                    expression(at + 1, phrase.size());
                    flow.leave();
                    yield phrase.size();
                }
                case "declare" -> declare(at + 1);
                default -> {
                    if (isOracle && Set.of("as", "is", "exception").contains(phrase.word(at))) {
                        catchesErrors |= phrase.is(at, "exception");
                        yield at + 1;
                    }
                    if (phrase.is(at, "set", "statement") && !phrase.is(at + 2, "=")) {
                        effects |= ProgramEffects.RESTORED_SETTING;
                        yield expression(at, phrase.find(at, "for")) + 1;
                    }
                    statement(at);
                    yield phrase.size();
                }
            };
        }

        /** Reads a condition with its THEN. After {@code IF GET_LOCK(...) THEN} only that branch has the lock. */
        private int condition(final int at) {
            final int then = phrase.find(at, "then");
            final int behindCall = phrase.find(at + 2, ")") + 1;
            final boolean isLock = phrase.is(at, "get_lock", "(")
                && (behindCall == then || behindCall + 2 == then && phrase.is(behindCall, "=") && "1".equals(phrase.text(behindCall + 1)));
            if (isLock) {
                flow.enter(Kind.BRANCH, "");
            }
            expression(at, then);
            if (!isLock) {
                flow.enter(Kind.BRANCH, "");
            }
            return then + 1;
        }

        private int declare(final int at) {
            if (!phrase.is(at + 1, "handler", "for")) {
                if (isOracle) {
                    return at;
                }
                int name = at;
                do {
                    locals.add(phrase.folded(name));
                    name += 2;
                } while (phrase.is(name - 1, ","));
                return expression(at, phrase.size());
            }
            mayExitEarly |= !phrase.is(at, "continue");
            int next = at + 2;
            do {
                next++;
                catchesErrors |= !phrase.is(next, "not", "found");
                next += phrase.is(next, "sqlstate", "value") ? 3 : phrase.is(next, "sqlstate") || phrase.is(next, "not") ? 2 : 1;
            } while (phrase.is(next, ","));
            flow.enter(Kind.HANDLER, "");
            return next;
        }

        private void statement(final int at) {
            final String verb = phrase.word(at);
            if (!release(at)) {
                expression(at, phrase.size());
            }
            if (WRITING.contains(verb) || "with".equals(verb) && writesBehindCommonTables(at)) {
                effects |= ProgramEffects.WRITES;
            }
            switch (verb) {
                case "set" -> assignments(at + 1);
                case "call", "load" -> passesVariables(at);
                case "get" -> {
                    passesVariables(at);
                    readsDiagnostics();
                }
                case "create" -> create(at + 1);
                case "drop", "deallocate" -> drop(at + 1);
                case "prepare" -> prepare(at + 1);
                case "execute" -> execute(at + 1);
                case "start" -> flow.drop(ProgramEffects.UNLISTED, NEXT_TRANSACTION);
                case "leave", "iterate" -> flow.jump(phrase.folded(at + 1));
                case "return", "goto", "exit", "continue" -> flow.jump("");
                case "handler" -> effects |= ProgramEffects.OBJECT;
                case "flush" -> effects |= phrase.find(at, "lock", "export", "status") < phrase.size() ? ProgramEffects.UNLISTED : 0;
                case "use" -> effects |= dynamicDepth > 0 ? ProgramEffects.UNKNOWN : 0; // later names belong to another schema
                case "lock", "xa", "backup" -> effects |= ProgramEffects.UNLISTED;
                default -> other(at);
            }
            switch (verb) {
                case "insert", "replace" -> {
                    flow.ran(INSERT);
                    flow.ran(WRITE);
                }
                case "update", "delete" -> flow.ran(WRITE);
                case "select" -> flow.ran(SELECT);
                case "alter", "rename" -> flow.jump(""); // a temporary table may get another name
                default -> {
                    // what the caller's statements left may still be there
                }
            }
        }

        private boolean writesBehindCommonTables(final int at) {
            final int verb = phrase.find(at, "update", "delete");
            return verb < phrase.size() && !phrase.is(verb - 1, "for");
        }

        private void other(final int at) {
            final int assign = isOracle ? indexOfAssign(at) : -1;
            if (assign >= 0) {
                assignment(phrase.is(at, ":") ? at + 1 : at, false);
            } else if (HARMLESS.contains(phrase.word(at))) {
                if (phrase.is(at, "show") && phrase.find(at, "warnings", "errors") < phrase.size()) {
                    readsDiagnostics();
                }
            } else if (!isOracle || !phrase.isIdentifier(at) || phrase.is(at, "binlog")) {
                effects |= ProgramEffects.UNLISTED;
            } else if (phrase.isIdentifier(at + 1)) {
                locals.add(phrase.folded(at)); // a declaration
            } else { // a procedure is called by its name alone
                names.add(new SqlName(text.schema(), identifier(at), Access.CALLED));
                names.add(name(at, Access.CALLED));
                passesVariables(at);
            }
        }

        /** The index of {@code :=} if the statement at {@code at} is an assignment; else -1. */
        private int indexOfAssign(final int at) {
            final int name = phrase.is(at, ":") ? at + 1 : at;
            final int behind = phrase.is(name + 1, ".") ? name + 3 : name + 1;
            return phrase.type(behind) == SqlTokens.ASSIGN ? behind : -1;
        }

        private void assignments(final int first) {
            if (phrase.is(first, "transaction")) {
                flow.create(ProgramEffects.UNLISTED, NEXT_TRANSACTION);
                return;
            }
            for (int at = first; at < phrase.size(); at = phrase.find(at, ",") + 1) {
                if (phrase.type(at) == SqlTokens.VARIABLE) {
                    effects |= ProgramEffects.USER_VARIABLE;
                    continue;
                }
                int name = phrase.type(at) == SqlTokens.SYSTEM || phrase.is(at, ":") ? at + 1 : at;
                final boolean hasScope = Set.of("global", "session", "local").contains(phrase.word(name))
                    && (phrase.isIdentifier(name + 1) || phrase.is(name + 1, ".") && name > at);
                name += !hasScope ? 0 : phrase.is(name + 1, ".") ? 2 : 1;
                assignment(name, hasScope || phrase.type(at) == SqlTokens.SYSTEM);
            }
        }

        /** The name at {@code at} gets a value. Any name that the program has not declared is a system variable. */
        private void assignment(final int at, final boolean isSystem) {
            final String name = phrase.folded(at);
            if (!isSystem && "new".equals(name) && phrase.is(at + 1, ".")) {
                assignedColumns.add(phrase.folded(at + 2));
            } else if (isSystem || !locals.contains(name)) {
                effects |= UNLISTED.contains(name) || name.startsWith("session_track_") ? ProgramEffects.UNLISTED
                    : isStored && RESTORED.contains(name) ? ProgramEffects.RESTORED_SETTING : ProgramEffects.SYSTEM_VARIABLE;
                if (!isStored && QUOTING.contains(name)) {
                    tokens.quotingChanges();
                }
            }
        }

        /** A user variable or a column of NEW that stands alone in the statement may get a value, as an OUT parameter does. */
        private void passesVariables(final int first) {
            for (int at = first; at < phrase.size(); at++) {
                effects |= phrase.type(at) == SqlTokens.VARIABLE ? ProgramEffects.USER_VARIABLE : 0;
                if ("new".equals(phrase.folded(at)) && phrase.is(at + 1, ".")) {
                    assignedColumns.add(phrase.folded(at + 2));
                }
            }
        }

        private void create(final int first) {
            final int at = phrase.is(first, "or", "replace") ? first + 2 : first;
            if (phrase.is(at, "temporary")) {
                flow.create(ProgramEffects.OBJECT, table(phrase.is(at + 2, "if", "not", "exists") ? at + 5 : at + 2));
            }
        }

        private void drop(final int first) {
            final int what = phrase.is(first, "temporary") ? first + 1 : first;
            if (phrase.is(what, "prepare")) {
                flow.drop(ProgramEffects.OBJECT, "statement " + phrase.folded(what + 1));
            } else if (phrase.is(what, "table") || phrase.is(what, "tables")) {
                final int tables = phrase.is(what + 1, "if", "exists") ? what + 3 : what + 1;
                for (int at = tables; at < phrase.size(); at = phrase.find(at, ",") + 1) {
                    flow.drop(ProgramEffects.OBJECT, table(at));
                }
            }
        }

        private String table(final int at) {
            final SqlName table = name(at, Access.READ);
            return "table " + table.schema() + '\0' + table.name();
        }

        private void prepare(final int at) {
            if (isStored || !flow.isOutermost()) { // the session itself keeps track of the client's own PREPARE
                flow.create(ProgramEffects.OBJECT, "statement " + phrase.folded(at));
            } else {
                catchesErrors = true; // the EXECUTE that fails is another text
            }
            dynamic(at + 2, phrase.size());
        }

        /** The text of a named statement has been read at its PREPARE. */
        private void execute(final int at) {
            final int using = phrase.find(at, "using");
            if (phrase.is(at, "immediate") && using > at + 1) {
                dynamic(at + 1, using);
            }
            passesVariables(using);
        }

        private void dynamic(final int from, final int to) {
            final boolean hasEscapes = (text.serverStatus() & ServerStatus.NO_BACKSLASH_ESCAPES) == 0;
            final boolean isLiteral = to == from + 1 && phrase.type(from) == SqlTokens.STRING
                && (SqlEncoding.of(text.charset()) == SqlEncoding.ASCII_SAFE || phrase.text(from).indexOf('\\') < 0);
            if (isLiteral && dynamicDepth < DYNAMIC_DEPTH_MAX) {
                new Reading(text.with(phrase.string(from, hasEscapes)), isOracle, isStored, dynamicDepth + 1).read();
            } else {
                effects |= ProgramEffects.UNKNOWN | ProgramEffects.BUILDS_SQL;
            }
        }

        /** Follows {@code DO}, {@code SELECT} or {@code SET name =} with only {@code RELEASE_LOCK('name')}; false: it is not that. */
        private boolean release(final int at) {
            final int call = phrase.is(at, "do") || phrase.is(at, "select") ? at + 1 : phrase.is(at, "set") ? at + 3 : phrase.size();
            final boolean isAlone = call + 4 == phrase.size()
                || call + 6 == phrase.size() && phrase.is(call + 4, "into") && phrase.isIdentifier(call + 5);
            return isAlone && phrase.is(call, "release_lock", "(") && phrase.type(call + 2) == SqlTokens.STRING
                && flow.drop(ProgramEffects.NAMED_LOCK, phrase.text(call + 2));
        }

        /** Reads what matters anywhere in a statement or a condition, and returns {@code to}. */
        private int expression(final int from, final int to) {
            boolean isTarget = false;
            for (int at = from; at < to; at++) {
                final int type = phrase.type(at);
                if (type == SqlTokens.VARIABLE && (isTarget || phrase.type(at + 1) == SqlTokens.ASSIGN)) {
                    effects |= ProgramEffects.USER_VARIABLE;
                } else if (type == SqlTokens.SYSTEM) {
                    systemVariable(phrase.folded(phrase.is(at + 2, ".") ? at + 3 : at + 1));
                } else if (isTarget && "new".equals(phrase.folded(at)) && phrase.is(at + 1, ".")) {
                    assignedColumns.add(phrase.folded(at + 2));
                } else if (phrase.is(at, "for", "update") || phrase.is(at, "for", "share") || phrase.is(at, "lock", "in")
                    || "serializable".equals(phrase.folded(at))) {
                    effects |= ProgramEffects.LOCKING_READ;
                } else if (phrase.isIdentifier(at)) {
                    function(at);
                }
                isTarget = phrase.is(at, "into") || isTarget && (phrase.is(at, ",") || phrase.is(at, ".") || phrase.is(at + 1, ",")
                    || phrase.is(at + 1, "."));
            }
            return to;
        }

        private void systemVariable(final String name) {
            switch (name) {
                case "identity", "last_insert_id" -> readsInsertId();
                case "warning_count", "error_count" -> readsDiagnostics();
                default -> {
                    // it does not tell of earlier statements
                }
            }
        }

        private void function(final int at) {
            if (phrase.is(at, "next", "value", "for")) {
                draws(name(at + 3, Access.READ));
            } else if (phrase.is(at, "previous", "value", "for")) {
                asks(name(at + 3, Access.READ));
            } else if (phrase.is(at - 1, ".") && (phrase.is(at, "nextval") || phrase.is(at, "currval"))) {
                final SqlName sequence = phrase.is(at - 3, ".") ? name(at - 4, Access.READ)
                    : new SqlName(text.schema(), identifier(at - 2), Access.READ);
                if (phrase.is(at, "nextval")) {
                    draws(sequence);
                } else {
                    asks(sequence);
                }
            } else if (phrase.is(at, "sql", "%", "rowcount")) {
                effects |= flow.hasSurelyRun(WRITE) ? 0 : ProgramEffects.READS_ROW_COUNT;
            } else if (phrase.is(at + 1, "(")) {
                call(at);
            }
        }

        private void call(final int at) {
            switch (phrase.folded(at)) {
                case "get_lock" -> {
                    if (phrase.type(at + 2) == SqlTokens.STRING && phrase.is(at + 3, ",") && !phrase.has(0, "from")
                        && !phrase.has(0, "update") && !phrase.has(0, "cursor")) { // with rows, it runs any number of times
                        flow.create(ProgramEffects.NAMED_LOCK, phrase.text(at + 2));
                    } else {
                        effects |= ProgramEffects.NAMED_LOCK;
                    }
                }
                case "release_lock", "release_all_locks" -> effects |= ProgramEffects.RELEASES_LOCK;
                case "is_free_lock", "is_used_lock", "setval" -> effects |= ProgramEffects.WRITES;
                case "nextval" -> draws(name(at + 2, Access.READ));
                case "lastval" -> asks(name(at + 2, Access.READ));
                case "last_insert_id" -> readsInsertId();
                case "found_rows" -> effects |= flow.hasSurelyRun(SELECT) ? 0 : ProgramEffects.READS_FOUND_ROWS;
                case "row_count" -> effects |= flow.hasSurelyRun(WRITE) ? 0 : ProgramEffects.READS_ROW_COUNT;
                default -> {
                    // SqlNames has found it if it is a stored function
                }
            }
        }

        private void draws(final SqlName sequence) {
            effects |= ProgramEffects.DRAWS_SEQUENCE;
            flow.ran(sequence.toString());
        }

        private void asks(final SqlName sequence) {
            if (!flow.hasSurelyRun(sequence.toString())) {
                effects |= ProgramEffects.READS_LASTVAL;
                askedSequences.add(sequence);
            }
        }

        private void readsInsertId() {
            effects |= ProgramEffects.READS_INSERT_ID | (flow.hasSurelyRun(INSERT) ? 0 : ProgramEffects.READS_INSERT_ID_FIRST);
        }

        private void readsDiagnostics() {
            effects |= flow.isInHandler() || flow.hasSurelyRun(WRITE) ? 0
                : ProgramEffects.READS_DIAGNOSTICS | (phrase.has(0, "row_count") ? ProgramEffects.READS_ROW_COUNT : 0);
        }

        private SqlName name(final int at, final Access access) {
            return phrase.is(at + 1, ".") ? new SqlName(identifier(at), identifier(at + 2), access)
                : new SqlName(text.schema(), identifier(at), access);
        }

        private String identifier(final int at) {
            return new String(phrase.text(at).getBytes(StandardCharsets.ISO_8859_1), StandardCharsets.UTF_8).replace("``", "`");
        }
    }
}
