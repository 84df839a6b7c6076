// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.endpoint.sql;

import io.netty.buffer.ByteBuf;
import io.netty.util.concurrent.FastThreadLocal;

/**
 * Tells what matters about the text of a statement: {@link SqlTraits} and {@link SqlFacts}. It looks at the first words, and behind them
 * only for the few words that change the answer. It knows no grammar beyond that, so a text that servers refuse has some traits or other.
 */
public final class SqlScanner {
    private static final FastThreadLocal<SqlScanner> SCANNERS = new FastThreadLocal<>() {
        @Override
        protected SqlScanner initialValue() {
            return new SqlScanner();
        }
    };

    /** Statements within statements, as in {@code SET STATEMENT ... FOR ANALYZE SELECT}. */
    private static final int NESTED_MAX = 3;
    private static final long TABLE_FACTS = SqlFacts.OPENS_TABLE | SqlFacts.MAY_OPEN_TABLE;
    /** A SHOW that is answered from a table of information_schema is a query. */
    private static final long SHOW_FACTS = SqlFacts.HAS_QUERY | SqlFacts.MAY_OPEN_TABLE;

    /** How the rest of a statement is read: what a name before a parenthesis is, and what a variable. */
    private enum Rest {
        /** A name before a parenthesis is a function. */
        QUERY,
        /** As {@link #QUERY}, and a comma before {@code SET} joins tables. */
        TABLES,
        /** It is a table or an index, and a function behind {@code VALUES}, {@code SET} and {@code SELECT}. */
        ROWS,
        /** It is what the statement defines, and a function behind {@code SELECT}. */
        DEFINITION,
        /** As {@link #QUERY}, and variables get values. */
        QUERY_TO_VARIABLES,
        /** As {@link #ROWS}, and variables get values. */
        ROWS_TO_VARIABLES,
        /** As {@link #QUERY}, for assignments with commas between them. */
        ASSIGNMENTS,
        /** As {@link #QUERY}, until {@code FOR}. */
        UNTIL_FOR
    }

    private final SqlTokens tokens = new SqlTokens();
    /** The last one read. A method that reads a statement begins at its first word and stops at its end. */
    private int token;
    /** Whether a statement may have changed how the next one is quoted. */
    private boolean changesQuoting;

    private SqlScanner() {
    }

    /**
     * The traits of the {@code length} bytes at {@code index}.
     *
     * @param serverStatus from the server's last answer: it tells how texts are quoted.
     * @param charset number of a collation that belongs to the client's character set; {@link #charset} has one for each.
     */
    public static long scan(final ByteBuf text, final int index, final int length, final int serverStatus, final int charset) {
        final SqlScanner scanner = SCANNERS.get();
        scanner.tokens.read(text, index, length, serverStatus, charset);
        return scanner.text();
    }

    /**
     * What holds of a text of which only the beginning was scanned. A long insert is a dump or a batch, and goes on with rows. Behind any
     * other beginning there may be anything.
     */
    public static long ofBeginning(final long scanned) {
        return (scanned & SqlTraits.INSERTS) != 0 ? scanned | SqlFacts.SEVERAL_ROWS
            : scanned & ~(SqlTraits.ONLY_IF_CERTAIN | SqlTraits.ONLY_ALONE) | SqlTraits.MULTIPLE | SqlTraits.CALLS;
    }

    /** The number that {@link #scan} takes for a value of {@code character_set_client}. */
    public static int charset(final String characterSetClient) {
        return SqlEncoding.collation(characterSetClient);
    }

    private long text() {
        changesQuoting = false;
        long traits = statement(0);
        while (token == ';') {
            if (changesQuoting) {
                tokens.quotingChanges();
            }
            traits |= SqlTraits.MULTIPLE | statement(0) & ~answeredWithin(traits);
        }
        if (tokens.isDoubtful()) {
            traits |= SqlTraits.MULTIPLE | SqlTraits.CALLS;
        }
        if (tokens.saysNoReplay()) {
            traits |= SqlTraits.NO_REPLAY;
        }
        final boolean isMore = (traits & (SqlTraits.MULTIPLE | SqlTraits.CALLS)) != 0;
        if (isMore && (traits & SqlTraits.ONLY_ALONE) != 0) {
            traits = traits & ~SqlTraits.ONLY_ALONE | SqlTraits.IMPLICIT_COMMIT;
        }
        if (isMore || tokens.hasOptional()) {
            traits &= ~SqlTraits.ONLY_IF_CERTAIN;
        }
        final long reads = SqlTraits.SELECTS | SqlTraits.SHOWS;
        return (traits & ~(reads | SqlTraits.TIMES | SqlTraits.NO_REPLAY | SqlFacts.ALL)) == 0 ? traits : traits & ~reads;
    }

    /** What a statement asks of the statements before it in the same text, which have {@code before}, and so of no earlier command. */
    private static long answeredWithin(final long before) {
        return SqlFacts.ASKS_ROW_COUNT | ((before & SqlFacts.QUERY) == 0 ? 0 : SqlFacts.ASKS_FOUND_ROWS)
            | ((before & SqlFacts.OPENS_TABLE) == 0 ? 0 : SqlFacts.ASKS_WARNINGS)
            | ((before & (SqlTraits.INSERTS | SqlFacts.SETS_LAST_INSERT_ID)) == 0 ? 0 : SqlFacts.ASKS_LAST_INSERT_ID);
    }

    /** Reads one more token, and tells which keyword it is. */
    private SqlKeyword next() {
        token = tokens.next();
        return token == SqlTokens.WORD ? tokens.keyword() : SqlKeyword.OTHER;
    }

    private boolean isEnd() {
        return token == SqlTokens.END || token == ';';
    }

    private long statement(final int nested) {
        SqlKeyword verb = next();
        while (token == '(') {
            verb = next();
        }
        if (isEnd()) {
            return 0;
        }
        final long doubt = tokens.isOptional() ? SqlTraits.CALLS : 0;
        return nested > NESTED_MAX ? rest(Rest.QUERY, SqlTraits.CALLS) : doubt | statement(verb, nested);
    }

    private long statement(final SqlKeyword verb, final int nested) {
        return switch (verb) {
            case SELECT, VALUES, WITH -> rest(Rest.QUERY, SqlTraits.SELECTS | SqlFacts.QUERY | SqlFacts.HAS_QUERY);
            case TABLE -> rest(Rest.QUERY, SqlTraits.SELECTS | SqlFacts.QUERY | SqlFacts.HAS_QUERY | TABLE_FACTS);
            case UPDATE, DELETE -> rest(Rest.TABLES, writing(TABLE_FACTS));
            case CHECKSUM -> rest(Rest.QUERY, TABLE_FACTS);
            case SAVEPOINT -> rest(Rest.QUERY, SqlFacts.SAVEPOINT);
            case RELEASE, SIGNAL, RESIGNAL -> rest(Rest.QUERY, 0);
            case INSERT, REPLACE -> rest(Rest.ROWS, writing(SqlTraits.INSERTS | TABLE_FACTS));
            case LOAD -> load();
            case SET -> set(nested);
            case BEGIN -> begin();
            case START -> start();
            case COMMIT -> finish(SqlTraits.COMMIT);
            case ROLLBACK -> finish(SqlTraits.ROLLBACK);
            case XA -> rest(Rest.QUERY, SqlTraits.XA);
            case SHOW -> show();
            case HELP -> rest(Rest.QUERY, SqlTraits.SHOWS | SHOW_FACTS);
            case DESC, DESCRIBE, EXPLAIN -> explain(nested);
            case ANALYZE -> analyze(nested);
            case GET -> diagnostics();
            case USE -> rest(Rest.QUERY, SqlTraits.USE);
            case CALL -> rest(Rest.QUERY_TO_VARIABLES, SqlTraits.CALLS);
            case PREPARE, DEALLOCATE -> rest(Rest.QUERY, SqlTraits.TEXT_PREPARE);
            case EXECUTE -> rest(Rest.QUERY_TO_VARIABLES,
                next() == SqlKeyword.IMMEDIATE ? SqlTraits.CALLS : SqlTraits.CALLS | SqlTraits.TEXT_PREPARE);
            case HANDLER -> rest(Rest.QUERY, SqlTraits.HANDLER | SqlFacts.MAY_OPEN_TABLE);
            case LOCK -> rest(Rest.QUERY, SqlTraits.TABLE_LOCK | SqlTraits.IMPLICIT_COMMIT);
            case UNLOCK -> rest(Rest.QUERY, SqlTraits.TABLE_UNLOCK | SqlTraits.IMPLICIT_COMMIT);
            case FLUSH -> flush();
            case BACKUP -> backup();
            case KILL -> rest(Rest.QUERY, SqlTraits.KILL);
            case CREATE, ALTER -> define();
            case DROP -> drop();
            case CACHE, CHANGE, CHECK, CLONE, GRANT, IMPORT, INSTALL, OPTIMIZE, PURGE, RENAME, REPAIR, RESET, RESTART, REVOKE, SHUTDOWN,
                STOP, TRUNCATE, UNINSTALL -> rest(Rest.DEFINITION, SqlTraits.IMPLICIT_COMMIT);
            default -> rest(Rest.QUERY, SqlTraits.CALLS); // DO, a block of code, or unknown
        };
    }

    /** {@code BEGIN [WORK]}. Anything else behind it makes it a block of code. */
    private long begin() {
        final SqlKeyword second = next();
        return isEnd() || second == SqlKeyword.WORK ? rest(Rest.QUERY, SqlTraits.BEGIN) : rest(Rest.QUERY, SqlTraits.CALLS);
    }

    private long start() {
        if (next() != SqlKeyword.TRANSACTION) {
            return rest(Rest.DEFINITION, SqlTraits.IMPLICIT_COMMIT); // START REPLICA and the like
        }
        long traits = SqlTraits.BEGIN;
        SqlKeyword before = SqlKeyword.TRANSACTION;
        while (!isEnd()) {
            final SqlKeyword word = next();
            if (word == SqlKeyword.ONLY && before == SqlKeyword.READ) {
                traits |= SqlTraits.BEGIN_READ_ONLY;
            }
            before = word;
        }
        return traits;
    }

    /** {@code COMMIT} and {@code ROLLBACK}, {@code [WORK] [AND [NO] CHAIN] [[NO] RELEASE]}. */
    private long finish(final long how) {
        long traits = how;
        SqlKeyword before = SqlKeyword.OTHER;
        while (!isEnd()) {
            final SqlKeyword word = next();
            if (word == SqlKeyword.TO) {
                traits = 0;
            } else if (word == SqlKeyword.CHAIN && before != SqlKeyword.NO) {
                traits |= SqlTraits.CHAIN;
            } else if (word == SqlKeyword.RELEASE && before != SqlKeyword.NO) {
                traits |= SqlTraits.RELEASE;
            }
            before = word;
        }
        return traits;
    }

    private long set(final int nested) {
        tokens.mark();
        if (assignsLiterals()) {
            return SqlTraits.SETS_USER_VARIABLE | SqlTraits.SETS_LITERALS;
        }
        tokens.reset();
        return switch (next()) {
            case STATEMENT -> {
                final long traits = rest(Rest.UNTIL_FOR, 0);
                yield isEnd() ? traits | SqlTraits.CALLS : traits | statement(nested + 1);
            }
            case ROLE -> rest(Rest.QUERY, SqlTraits.SETS_ROLE);
            case RESOURCE -> rest(Rest.QUERY, SqlTraits.SETS_SESSION | SqlTraits.CALLS); // no server reports the group
            case DEFAULT -> rest(Rest.QUERY, SqlTraits.SETS_ROLE | SqlTraits.IMPLICIT_COMMIT);
            case PASSWORD -> rest(Rest.QUERY, SqlTraits.SETS_SESSION | SqlTraits.IMPLICIT_COMMIT);
            default -> rest(Rest.ASSIGNMENTS, 0);
        };
    }

    /** Tells whether the rest of the statement is {@code @a = literal [, @b = literal]}. */
    private boolean assignsLiterals() {
        do {
            next();
            if (token != SqlTokens.VARIABLE) {
                return false;
            }
            next();
            if (token != '=' && token != SqlTokens.ASSIGN || !isLiteral()) {
                return false;
            }
        } while (token == ',');
        return isEnd();
    }

    /** Reads a literal and the token behind it. */
    private boolean isLiteral() {
        SqlKeyword word = next();
        final boolean isSigned = token == '-' || token == '+';
        if (isSigned) {
            word = next();
        }
        if (token == SqlTokens.NUMBER || token == '.') {
            boolean hasDigits = false;
            boolean hasPoint = false;
            while (token == SqlTokens.NUMBER || token == '.' && !hasPoint) {
                hasDigits |= token == SqlTokens.NUMBER;
                hasPoint |= token == '.';
                next();
            }
            return hasDigits;
        }
        if (isSigned) {
            return false;
        }
        if (token == SqlTokens.WORD) {
            final boolean isConstant = word == SqlKeyword.NULL || word == SqlKeyword.TRUE || word == SqlKeyword.FALSE;
            final boolean isPrefix = tokens.isStringPrefix();
            next();
            if (isConstant || !isPrefix) {
                return isConstant;
            }
        }
        final boolean isString = token == SqlTokens.STRING;
        while (token == SqlTokens.STRING) {
            next(); // strings side by side are one
        }
        return isString;
    }

    private long show() {
        SqlKeyword what = next();
        if (what == SqlKeyword.SESSION || what == SqlKeyword.LOCAL) {
            what = next();
        }
        return switch (what) {
            case ERRORS, WARNINGS -> rest(Rest.QUERY, SqlTraits.LOOKS_BACK | SqlFacts.ASKS_WARNINGS);
            case COUNT -> rest(Rest.QUERY, SqlTraits.LOOKS_BACK | SqlFacts.ASKS_WARNINGS | SqlFacts.HAS_QUERY);
            case PROFILE, PROFILES, STATUS -> rest(Rest.QUERY, SqlTraits.LOOKS_BACK | SHOW_FACTS);
            default -> rest(Rest.QUERY, SqlTraits.SHOWS | SHOW_FACTS);
        };
    }

    /** {@code GET DIAGNOSTICS}, whose item {@code ROW_COUNT} has no parentheses. */
    private long diagnostics() {
        long traits = SqlTraits.LOOKS_BACK | SqlFacts.ASKS_WARNINGS;
        while (!isEnd()) {
            next();
            traits |= token == SqlTokens.VARIABLE ? SqlTraits.SETS_USER_VARIABLE
                : token == SqlTokens.WORD && tokens.function() == SqlFunction.ROW_COUNT ? SqlFacts.ASKS_ROW_COUNT : 0;
        }
        return traits;
    }

    private long explain(final int nested) {
        return next() == SqlKeyword.ANALYZE ? analyze(nested) : rest(Rest.ROWS, SqlTraits.SHOWS | SHOW_FACTS);
    }

    /** {@code ANALYZE TABLE}, or {@code ANALYZE [FORMAT = x]} before a statement, which is executed. */
    private long analyze(final int nested) {
        tokens.mark();
        if (next() == SqlKeyword.FORMAT) {
            next();
            next();
            return statement(nested + 1);
        }
        return switch (token == SqlTokens.WORD ? tokens.keyword() : SqlKeyword.OTHER) {
            case TABLE, TABLES, LOCAL, NO_WRITE_TO_BINLOG -> rest(Rest.DEFINITION, SqlTraits.IMPLICIT_COMMIT);
            default -> {
                tokens.reset();
                yield statement(nested + 1);
            }
        };
    }

    private long load() {
        final SqlKeyword what = next();
        if (what != SqlKeyword.DATA && what != SqlKeyword.XML) {
            return rest(Rest.DEFINITION, SqlTraits.IMPLICIT_COMMIT); // LOAD INDEX INTO CACHE
        }
        SqlKeyword how = next();
        while (how == SqlKeyword.LOW_PRIORITY || how == SqlKeyword.CONCURRENT) {
            how = next();
        }
        return rest(Rest.ROWS_TO_VARIABLES, TABLE_FACTS | (how == SqlKeyword.LOCAL ? SqlTraits.LOCAL_FILE : SqlTraits.SERVER_FILE));
    }

    private long flush() {
        long traits = SqlTraits.IMPLICIT_COMMIT;
        while (!isEnd()) {
            final SqlKeyword word = next();
            if (word == SqlKeyword.LOCK || word == SqlKeyword.EXPORT) {
                traits |= SqlTraits.TABLE_LOCK;
            }
        }
        return traits;
    }

    private long backup() {
        final SqlKeyword what = next();
        final boolean ends = what == SqlKeyword.UNLOCK || what == SqlKeyword.STAGE && next() == SqlKeyword.END;
        return rest(Rest.QUERY, ends ? SqlTraits.TABLE_UNLOCK : SqlTraits.TABLE_LOCK);
    }

    /** {@code CREATE} and {@code ALTER}: words like {@code OR REPLACE} and {@code DEFINER} stand before what it is. */
    private long define() {
        while (!isEnd()) {
            switch (next()) {
                case TEMPORARY -> {
                    return rest(Rest.DEFINITION, SqlTraits.TEMPORARY_TABLE);
                }
                case PROCEDURE, FUNCTION, TRIGGER, EVENT, PACKAGE -> {
                    return routine();
                }
                case TABLE, VIEW, DATABASE, SCHEMA, INDEX, UNIQUE, FULLTEXT, SPATIAL, SEQUENCE, SERVER, USER, ROLE -> {
                    return rest(Rest.DEFINITION, SqlTraits.IMPLICIT_COMMIT);
                }
                default -> {
                    // one of these words
                }
            }
        }
        return SqlTraits.IMPLICIT_COMMIT;
    }

    /** Code that is stored, not executed. Where it has semicolons, only a parser could tell which one ends it. */
    private long routine() {
        while (!isEnd()) {
            next();
        }
        if (token == SqlTokens.END) {
            return SqlTraits.IMPLICIT_COMMIT;
        }
        tokens.skipAll();
        next();
        return SqlTraits.IMPLICIT_COMMIT | SqlTraits.MULTIPLE | SqlTraits.CALLS;
    }

    private long drop() {
        return switch (next()) {
            case TEMPORARY -> rest(Rest.DEFINITION, SqlTraits.TEMPORARY_TABLE);
            case PREPARE -> rest(Rest.QUERY, SqlTraits.TEXT_PREPARE);
            default -> rest(Rest.DEFINITION, SqlTraits.IMPLICIT_COMMIT);
        };
    }

    /** Reads from the current token to the end, for what matters anywhere in a statement. Adds to {@code begun}. */
    private long rest(final Rest rest, final long begun) {
        final boolean hasColumns = rest == Rest.ROWS || rest == Rest.ROWS_TO_VARIABLES;
        final boolean toVariables = rest == Rest.QUERY_TO_VARIABLES || rest == Rest.ROWS_TO_VARIABLES;
        boolean hasFunctions = !hasColumns && rest != Rest.DEFINITION;
        boolean beginsAssignment = rest == Rest.ASSIGNMENTS;
        boolean listsTables = rest == Rest.TABLES;
        boolean isOwnName = false;
        boolean isNewName = false;
        boolean isSystemVariable = false;
        SqlKeyword word = SqlKeyword.OTHER;
        int before = 0;
        int depth = 0;
        long traits = begun;
        for (; !isEnd(); token = tokens.next()) {
            if (beginsAssignment) {
                traits |= token == SqlTokens.VARIABLE ? SqlTraits.SETS_USER_VARIABLE : SqlTraits.SETS_SESSION;
                beginsAssignment = false;
            }
            switch (token) {
                case SqlTokens.WORD, SqlTokens.NAME -> {
                    isOwnName = before == '.';
                    isNewName = before == SqlTokens.WORD && isBeforeNewName(word);
                    isSystemVariable &= isOwnName || before == SqlTokens.SYSTEM;
                    final SqlKeyword last = before == SqlTokens.WORD ? word : SqlKeyword.OTHER;
                    word = token == SqlTokens.WORD || isSystemVariable || rest == Rest.ASSIGNMENTS ? tokens.keyword() : SqlKeyword.OTHER;
                    if (last == SqlKeyword.FROM && word != SqlKeyword.DUAL && depth == 0 && (traits & SqlFacts.QUERY) != 0) {
                        traits |= SqlFacts.OPENS_TABLE;
                    }
                    if (word != SqlKeyword.OTHER) {
                        listsTables &= word != SqlKeyword.SET;
                        if (word == SqlKeyword.FOR && rest == Rest.UNTIL_FOR && depth == 0) {
                            return traits;
                        }
                        hasFunctions |= word == SqlKeyword.SELECT || hasColumns && isBeforeValues(word);
                        traits = rest == Rest.ASSIGNMENTS || rest == Rest.UNTIL_FOR ? assigned(word, traits) : traits;
                        traits = isSystemVariable ? traits | variable(word) : keyword(word, last, isOwnName, traits);
                    }
                }
                case '(' -> {
                    if (depth == 0 && before == ',' && (traits & SqlTraits.INSERTS) != 0) {
                        traits |= SqlFacts.SEVERAL_ROWS;
                    }
                    depth++;
                    if (hasFunctions && !isNewName && (before == SqlTokens.WORD || before == SqlTokens.NAME)) {
                        traits = call(isOwnName, traits);
                    }
                }
                case ')' -> depth--;
                case ',' -> {
                    beginsAssignment = rest == Rest.ASSIGNMENTS && depth == 0;
                    traits |= listsTables && depth == 0 ? SqlFacts.HAS_QUERY : 0;
                }
                case '.' -> {
                    if ((traits & SqlTraits.SELECTS) != 0 && tokens.isServersSchema()) {
                        traits &= ~SqlTraits.SELECTS;
                    }
                }
                case SqlTokens.VARIABLE -> {
                    traits &= ~SqlTraits.SELECTS;
                    if (toVariables || before == SqlTokens.WORD && word == SqlKeyword.INTO) {
                        traits |= SqlTraits.SETS_USER_VARIABLE;
                    }
                }
                case SqlTokens.SYSTEM -> {
                    traits &= ~SqlTraits.SELECTS;
                    isSystemVariable = true;
                }
                case SqlTokens.ASSIGN -> {
                    if (before == SqlTokens.VARIABLE) {
                        traits |= SqlTraits.SETS_USER_VARIABLE;
                    }
                }
                default -> {
                    // an operator or a literal
                }
            }
            before = token;
        }
        return traits;
    }

    /** What follows {@code word} and stands before a parenthesis is a name with its columns. */
    private static boolean isBeforeNewName(final SqlKeyword word) {
        return word == SqlKeyword.AS || word == SqlKeyword.WITH || word == SqlKeyword.RECURSIVE;
    }

    private static boolean isBeforeValues(final SqlKeyword word) {
        return word == SqlKeyword.VALUES || word == SqlKeyword.VALUE || word == SqlKeyword.SET;
    }

    /** {@code last} is the word directly before; {@code isOwnName}: a point is. */
    private long keyword(final SqlKeyword word, final SqlKeyword last, final boolean isOwnName, final long traits) {
        return switch (word) {
            case NEXTVAL -> tokens.isOfMysql() ? traits : traits | SqlTraits.SEQUENCE; // also as sequence.NEXTVAL
            case CURRVAL, LASTVAL -> tokens.isOfMysql() ? traits : traits | SqlTraits.SEQUENCE | SqlTraits.LOOKS_BACK;
            // MySQL's INSERT ... TABLE t and INSERT ... VALUES ROW(1), ROW(2)
            case TABLE, ROW -> (traits & SqlTraits.INSERTS) == 0 || !tokens.isOfMysql() ? traits
                : traits | SqlFacts.SEVERAL_ROWS | SqlFacts.HAS_QUERY;
            case OPTIMIZER_TRACE, PROFILING, SESSION_STATUS -> isOwnName ? traits | SqlTraits.LOOKS_BACK : traits;
            case INTO -> isOwnName ? traits : traits & ~SqlTraits.SELECTS;
            case UPDATE, DELETE, LOCK -> isOwnName ? traits : writing(traits);
            case INSERT, REPLACE -> tokens.peek() == '(' ? traits : writing(traits); // else the function
            case SELECT -> traits | SqlFacts.HAS_QUERY | ((traits & SqlTraits.INSERTS) == 0 ? 0 : SqlFacts.SEVERAL_ROWS);
            case JOIN, STRAIGHT_JOIN -> traits | SqlFacts.HAS_QUERY;
            case FROM -> traits | SqlFacts.MAY_OPEN_TABLE;
            case RETURNING -> traits | SqlFacts.RETURNING;
            case OUTFILE, DUMPFILE -> last == SqlKeyword.INTO && (traits & SqlFacts.QUERY) != 0 ? traits | SqlTraits.SERVER_FILE : traits;
            case SHARE -> last == SqlKeyword.FOR ? writing(traits) : traits;
            case VALUE -> last == SqlKeyword.NEXT ? traits | SqlTraits.SEQUENCE
                : last == SqlKeyword.PREVIOUS ? traits | SqlTraits.SEQUENCE | SqlTraits.LOOKS_BACK : traits;
            case CURRENT_DATE, CURRENT_TIME, CURRENT_TIMESTAMP, LOCALTIME, LOCALTIMESTAMP, SYSDATE, UTC_DATE, UTC_TIME, UTC_TIMESTAMP ->
                isOwnName ? traits : traits | SqlTraits.TIMES;
            default -> traits;
        };
    }

    private static long writing(final long traits) {
        return traits & ~SqlTraits.SELECTS | SqlFacts.WRITES_OR_LOCKS;
    }

    /** A system variable is read, or written. */
    private static long variable(final SqlKeyword name) {
        return switch (name) {
            case ERROR_COUNT, WARNING_COUNT -> SqlTraits.LOOKS_BACK | SqlFacts.ASKS_WARNINGS;
            case LAST_GTID -> SqlTraits.LOOKS_BACK | SqlFacts.ASKS_LAST_GTID;
            case IDENTITY, LAST_INSERT_ID -> SqlTraits.LAST_INSERT_ID | SqlFacts.ASKS_LAST_INSERT_ID;
            case TIMESTAMP -> SqlTraits.TIMES;
            default -> 0;
        };
    }

    /** {@code name} is in a SET, perhaps on the left side. */
    private long assigned(final SqlKeyword name, final long traits) {
        return switch (name) {
            case AUTOCOMMIT -> tokens.isSwitchedOn() ? traits | SqlTraits.IMPLICIT_COMMIT : traits;
            case AUTHORIZATION -> traits | SqlTraits.CALLS; // SET SESSION AUTHORIZATION: another user
            case CHARACTER, CHARACTER_SET_CLIENT, CHARSET, NAMES, SQL_MODE -> {
                changesQuoting = true;
                yield traits;
            }
            default -> traits;
        };
    }

    /** The last word or name stands before a parenthesis; {@code isOwnName}: behind the name of a schema. */
    private long call(final boolean isOwnName, final long traits) {
        final SqlFunction function = isOwnName ? null : tokens.function();
        if (function == null) {
            return traits | SqlTraits.CALLS;
        }
        return switch (function) {
            case OF_SERVER, OF_WRITER, CONNECTION_ID -> traits & ~SqlTraits.SELECTS | function.traits;
            case GENERATED_KEY -> traits | function.traits | (tokens.hasArgument() || tokens.peek() == '?' ? SqlFacts.SETS_LAST_INSERT_ID
                : tokens.peek() == ')' ? SqlFacts.ASKS_LAST_INSERT_ID : SqlFacts.SETS_LAST_INSERT_ID | SqlFacts.ASKS_LAST_INSERT_ID);
            case UNIX_TIME -> tokens.hasArgument() ? traits : traits | SqlTraits.TIMES;
            default -> traits | function.traits;
        };
    }
}
