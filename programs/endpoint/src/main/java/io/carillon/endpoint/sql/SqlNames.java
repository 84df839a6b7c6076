// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.endpoint.sql;

import io.carillon.endpoint.sql.SqlName.Access;
import io.netty.util.concurrent.FastThreadLocal;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Finds the tables, views and routines that a text names. It may find too many, such as a column behind {@code EXTRACT(YEAR FROM}, but it
 * misses none. {@link #keys} runs for every statement, so it allocates nothing.
 */
public final class SqlNames {
    /** The text has a block, dynamic SQL or an unknown statement, which only {@link SqlProgram} can judge. */
    public static final int HAS_CODE = 1;
    /** The text may turn an error of a stored program into a warning, as {@code DO} and {@code IGNORE} do. */
    public static final int HIDES_ERRORS = 2;
    /** The text was not read completely, or not as every server reads it. */
    public static final int INCOMPLETE = 4;

    private static final int PARTS_MAX = 3;
    private static final FastThreadLocal<SqlNames> READERS = new FastThreadLocal<>() {
        @Override
        protected SqlNames initialValue() {
            return new SqlNames();
        }
    };

    /** The words that tell where a table stands. */
    private enum Word {
        OTHER(""),
        SELECT("select"),
        FROM("from"),
        JOIN("join straight_join"),
        USING("using"),
        INSERT("insert replace"),
        LOAD("load"),
        UPDATE("update"),
        DELETE("delete"),
        INTO("into"),
        TABLE("table"),
        IGNORE("ignore"),
        MODIFIER("low_priority high_priority delayed"),
        /** May stand before a table, and may be the name of one. */
        MODIFIER_OR_NAME("quick history lateral oj"),
        VALUES("values value"),
        /** Reserved words that end a list of tables. */
        CLAUSE("where set group order having limit returning"),
        FOR("for"),
        KEY("key on"),
        CALL("call"),
        DO("do"),
        USE("use"),
        DYNAMIC("prepare execute");

        private static final SqlWords<Word> WORDS = words();

        private final String spellings;

        Word(final String spellings) {
            this.spellings = spellings;
        }

        private static SqlWords<Word> words() {
            final Map<String, Word> words = new HashMap<>();
            for (final Word word : values()) {
                for (final String spelling : word.spellings.split(" ")) {
                    words.put(spelling, word);
                }
            }
            words.remove("");
            return new SqlWords<>(words);
        }
    }

    private final SqlTokens tokens = new SqlTokens();
    private @Nullable LongConsumer keys;
    private @Nullable Set<SqlName> names;
    private String schema = "";
    private long schemaHash;
    private int findings;

    // The identifiers of the last name, such as schema.package.function.
    private final int[] from = new int[PARTS_MAX];
    private final int[] to = new int[PARTS_MAX];
    private int parts;
    /** What the last name is by its place; null: no table or procedure. */
    private @Nullable Access placed;

    // Of the statement.
    private int depth;
    /** A bit for each depth of parentheses: whether a comma there is followed by a table. */
    private long tableLists;
    private @Nullable Access expected;
    /** The depth at which the tables that are written stand; -1: they are behind. */
    private int writtenDepth;
    private boolean isInsertTarget;
    private boolean hasSelect;

    private SqlNames() {
    }

    /** Gives the {@link SqlName#key} of each name to {@code keys}, and returns findings such as {@link #HAS_CODE}. */
    public static int keys(final SqlText text, final LongConsumer keys) {
        return READERS.get().read(text, keys, null);
    }

    /** The names in the order of the text. Names that are not ASCII are right only if the text is UTF-8. */
    public static List<SqlName> of(final SqlText text) {
        final Set<SqlName> names = new LinkedHashSet<>();
        READERS.get().read(text, null, names);
        return List.copyOf(names);
    }

    private int read(final SqlText text, final @Nullable LongConsumer toKeys, final @Nullable Set<SqlName> toNames) {
        keys = toKeys;
        names = toNames;
        use(text.schema());
        findings = 0;
        text.giveTo(tokens);
        boolean hasMore = true;
        while (hasMore) {
            hasMore = statement();
        }
        keys = null;
        names = null;
        return findings | (tokens.isDoubtful() ? INCOMPLETE : 0);
    }

    private void use(final String other) {
        if (!other.equals(schema)) {
            schema = other;
            schemaHash = SqlName.hash(other);
        }
    }

    /** Reads to the next semicolon, and tells whether there was one. */
    private boolean statement() {
        parts = 0;
        depth = 0;
        tableLists = 0;
        expected = null;
        writtenDepth = -1;
        isInsertTarget = false;
        hasSelect = false;
        int before = ';';
        Word last = Word.OTHER;
        while (true) {
            int token = tokens.next();
            if (token == SqlTokens.STRING && expected != null && tokens.byteAt(tokens.from() - 1) == '"') {
                token = SqlTokens.NAME; // the statement may have been prepared under ANSI_QUOTES
            }
            final boolean isIdentifier = token == SqlTokens.WORD || token == SqlTokens.NAME;
            final boolean goesOn = isIdentifier && before == '.' && parts > 0;
            if (parts > 0 && !goesOn && token != '.') {
                endName(token == '(');
            }
            if (token == SqlTokens.END || token == ';') {
                return token == ';';
            }
            final Word found = token == SqlTokens.WORD && !goesOn ? tokens.find(Word.WORDS) : null;
            final Word word = found == null ? Word.OTHER : found;
            if (before == ';' && token != '(') {
                verb(token, word);
            }
            if (goesOn) {
                addPart();
            } else if (isIdentifier) {
                identifier(word, last);
            } else {
                punctuation(token);
            }
            before = token;
            last = word;
        }
    }

    private void verb(final int token, final Word word) {
        if (word == Word.USE) {
            tokens.next();
            use(identifierAt(tokens.from(), tokens.to()));
        } else if (word == Word.DO) {
            findings |= HIDES_ERRORS;
        } else if (word == Word.OTHER) {
            final SqlKeyword verb = token == SqlTokens.WORD ? tokens.keyword() : SqlKeyword.OTHER;
            final boolean isBlock = verb == SqlKeyword.BEGIN && !isBeginOfTransaction();
            findings |= isBlock || verb == SqlKeyword.OTHER || verb.compareTo(SqlKeyword.XA) > 0 || tokens.peek() == ':' ? HAS_CODE : 0;
        }
    }

    private boolean isBeginOfTransaction() {
        tokens.mark();
        final int next = tokens.next();
        final boolean isAlone = next == SqlTokens.END || next == ';' || next == SqlTokens.WORD && tokens.keyword() == SqlKeyword.WORK;
        tokens.reset();
        return isAlone;
    }

    private void identifier(final Word word, final Word last) {
        if (word == Word.OTHER || !keyword(word, last)) {
            placed = expected;
            expected = word == Word.MODIFIER_OR_NAME ? expected : null;
            addPart();
        }
    }

    /** Follows a word that may be a keyword, and tells whether it is one. */
    private boolean keyword(final Word word, final Word last) {
        switch (word) {
            case SELECT -> {
                hasSelect = true;
                writtenDepth = isInsertTarget ? -1 : writtenDepth;
                isInsertTarget = false;
                endTables();
            }
            case FROM, JOIN -> beginTables();
            case USING -> {
                if (tokens.peek() != '(' || writtenDepth >= 0) { // else the columns of a join follow
                    beginTables();
                }
            }
            case INSERT -> {
                if (tokens.peek() != '(') { // else it is the function
                    beginWrite(true);
                }
            }
            case LOAD -> beginWrite(true);
            case UPDATE, DELETE -> {
                if (last != Word.KEY && (last != Word.FOR || !hasSelect)) {
                    beginWrite(false);
                }
            }
            case INTO -> expected = isInsertTarget ? Access.WRITTEN : null;
            case TABLE -> expected = isInsertTarget ? Access.WRITTEN : Access.READ;
            case IGNORE -> findings |= HIDES_ERRORS;
            case CALL -> expected = Access.CALLED;
            case CLAUSE -> {
                if (last != Word.FOR) { // USE INDEX FOR ORDER BY
                    endTables();
                }
            }
            case VALUES -> {
                if (!isInsertTarget || expected != null) {
                    return false;
                }
                endTables();
            }
            case MODIFIER, FOR, KEY -> {
                // the word behind it decides
            }
            case DYNAMIC -> {
                findings |= depth == 0 && !hasSelect && expected == null ? HAS_CODE : 0;
                return false;
            }
            default -> {
                return false;
            }
        }
        return true;
    }

    private void beginWrite(final boolean inserts) {
        writtenDepth = depth;
        isInsertTarget = inserts;
        beginTables();
    }

    private void beginTables() {
        tableLists |= depthBit();
        expected = tableAccess();
    }

    private void endTables() {
        tableLists &= ~depthBit();
        expected = null;
        if (depth <= writtenDepth) {
            writtenDepth = -1;
            isInsertTarget = false;
        }
    }

    private Access tableAccess() {
        return writtenDepth >= 0 ? Access.WRITTEN : Access.READ;
    }

    private long depthBit() {
        return 1L << depth;
    }

    private void punctuation(final int token) {
        switch (token) {
            case '(' -> {
                depth++;
                findings |= depth >= Long.SIZE ? INCOMPLETE : 0;
                tableLists = expected != null ? tableLists | depthBit() : tableLists & ~depthBit();
            }
            case ')' -> {
                depth = Math.max(0, depth - 1);
                expected = null;
            }
            case ',' -> expected = (tableLists & depthBit()) != 0 ? tableAccess() : null;
            case '.', '{' -> {
                // FROM .t, and FROM { OJ t ... }
            }
            default -> expected = null;
        }
    }

    private void addPart() {
        if (parts < PARTS_MAX) {
            from[parts] = tokens.from();
            to[parts++] = tokens.to();
        }
    }

    private void endName(final boolean hasArguments) {
        final Access access = placed;
        if (access != null && access != Access.CALLED) {
            found(parts > 1 ? 0 : -1, parts > 1 ? 1 : 0, access);
        }
        if (access == Access.CALLED || hasArguments && !(isInsertTarget && access != null)) {
            final boolean isBuiltIn = parts == 1 && access != Access.CALLED && tokens.isFunction(from[0], to[0]);
            if (parts < PARTS_MAX) {
                found(-1, 0, isBuiltIn ? Access.BUILT_IN : Access.CALLED); // with two parts, the first may be a package
            }
            if (parts > 1) {
                found(0, 1, Access.CALLED);
            }
        }
        parts = 0;
    }

    /** {@code schemaPart} is -1 for the default schema. */
    private void found(final int schemaPart, final int namePart, final Access access) {
        if (keys != null) {
            keys.accept(SqlName.key(schemaPart < 0 ? schemaHash : tokens.hash(from[schemaPart], to[schemaPart]),
                tokens.hash(from[namePart], to[namePart]), access));
        } else if (names != null) {
            names.add(new SqlName(schemaPart < 0 ? schema : identifierAt(from[schemaPart], to[schemaPart]),
                identifierAt(from[namePart], to[namePart]), access));
        }
    }

    private String identifierAt(final int begin, final int end) {
        final byte[] bytes = new byte[Math.max(0, end - begin)];
        for (int index = 0; index < bytes.length; index++) {
            bytes[index] = tokens.byteAt(begin + index);
        }
        final String identifier = new String(bytes, StandardCharsets.UTF_8);
        return begin > 0 && tokens.byteAt(begin - 1) == '"' ? identifier.replace("\"\"", "\"") : identifier.replace("``", "`");
    }
}
