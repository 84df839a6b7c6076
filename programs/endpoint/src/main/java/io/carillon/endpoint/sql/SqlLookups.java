// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.endpoint.sql;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.function.IntPredicate;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Finds out which rows a plain {@code SELECT} can depend on, where it looks them up by integers as ORMs do. It reads one query block with
 * inner and left joins of named tables, and takes only conditions that every row of the result must meet. It gives up on anything else.
 */
public final class SqlLookups {
    /** One table of the {@code FROM} clause; a table that is joined twice is here twice. */
    public record Table(SqlName name, String alias) {
    }

    /** The name is in lower case. */
    public record Column(Table table, String name) {
    }

    /**
     * Rows whose {@code column} has none of the {@code values} do not matter to the result. That holds only if all of {@code compared} have
     * integer types, since a server converts other types before it compares them.
     */
    public record Lookup(Column column, List<Long> values, Set<Column> compared) {
    }

    /** {@code kind} is as {@link SqlTokens#next} gives it; a word's {@code text} is as it was typed. */
    private record Token(int kind, String text, int parameter) {
        boolean is(final String word) {
            return kind == SqlTokens.WORD && text.equalsIgnoreCase(word);
        }

        boolean isOneOf(final Set<String> words) {
            return kind == SqlTokens.WORD && words.contains(text.toLowerCase(Locale.ROOT));
        }

        boolean isName() {
            return kind == SqlTokens.NAME || kind == SqlTokens.WORD && !isOneOf(NO_NAMES);
        }
    }

    /** The values of {@code from} are the only ones that matter in {@code to}. */
    private record Equality(Column from, Column to) {
    }

    private static final int TOKENS_MAX = 1 << 15;
    private static final int TABLES_MAX = 64;
    private static final int NESTED_MAX = 16;
    /** A server compares a string with an integer as floating-point numbers, which are exact up to 15 digits. */
    private static final Pattern EXACT_STRING = Pattern.compile("-?[0-9]{1,15}");
    private static final Pattern DIGITS = Pattern.compile("[0-9]{1,18}");
    private static final Set<String> OTHER_BLOCKS = Set.of("select", "union", "except", "intersect", "minus", "values", "table", "with",
        "system_time");
    /** All of these are reserved, so none can be a column within a condition. */
    private static final Set<String> AFTER_WHERE = Set.of("group", "having", "order", "limit", "fetch");
    private static final Set<String> AFTER_ON = Set.of("join", "inner", "cross", "left", "right", "natural", "straight_join", "on", "using",
        "where");
    /** What binds less tightly than {@code AND}, or has an {@code AND} within it that joins no conditions of the query. */
    private static final Set<String> NO_CONJUNCTION = Set.of("or", "xor", "case");
    /** Words that are no alias and no column. */
    private static final Set<String> NO_NAMES = Stream.of(AFTER_WHERE, AFTER_ON, Set.of("as", "for", "lock", "into", "use", "force",
        "ignore", "partition", "window", "offset", "procedure", "dual", "true", "false", "null", "rownum", "sysdate", "current_date",
        "current_time", "current_timestamp", "current_user", "current_role", "localtime", "localtimestamp", "utc_date", "utc_time",
        "utc_timestamp")).flatMap(Set::stream).collect(Collectors.toUnmodifiableSet());
    private static final Token END = new Token(SqlTokens.END, "", -1);

    private final String defaultSchema;
    private final List<Token> tokens = new ArrayList<>();
    private final List<Table> tables = new ArrayList<>();
    private final List<Lookup> lookups = new ArrayList<>();
    private final List<Equality> equalities = new ArrayList<>();
    private List<String> parameters = List.of();
    private int at;

    private SqlLookups(final String defaultSchema) {
        this.defaultSchema = defaultSchema;
    }

    /**
     * Null: the statement is not of that simple kind.
     *
     * @param parameters the values of an execution that are not NULL, with integers as unsigned digits; null: they are not known.
     */
    public static @Nullable SqlLookups read(final SqlText text, final @Nullable List<String> parameters) {
        final SqlLookups read = new SqlLookups(text.schema());
        return read.tokenize(text, parameters) && read.select() ? read : null;
    }

    public List<Table> tables() {
        return tables;
    }

    /** Each of them alone tells which rows of {@code table} matter. */
    public List<Lookup> of(final Table table) {
        return lookups.stream().filter(lookup -> lookup.column.table.equals(table)).toList();
    }

    private boolean tokenize(final SqlText text, final @Nullable List<String> values) {
        final SqlTokens in = new SqlTokens();
        text.giveTo(in);
        int count = 0;
        int before = 0;
        for (int kind = in.next(); kind != SqlTokens.END; kind = in.next()) {
            final boolean hasText = kind == SqlTokens.WORD || kind == SqlTokens.NAME || kind == SqlTokens.STRING
                || kind == SqlTokens.NUMBER;
            // Directly behind a name and a point even a reserved word is a name. Behind "1." it is not.
            final boolean isQualified = kind == SqlTokens.WORD && before == '.' && in.byteAt(in.from() - 1) == '.'
                && token(tokens.size() - 2).isName();
            final Token token = new Token(isQualified ? SqlTokens.NAME : kind, hasText ? in.content() : "", kind == '?' ? count++ : -1);
            // A server may cut "1e0or" and "\Nor" into a value and an operator.
            final boolean isGlued = kind == SqlTokens.WORD && Character.isDigit(token.text.charAt(0)) || kind == '\\';
            if (tokens.size() == TOKENS_MAX || isGlued || kind == ';' || kind == '{' || !tokens.isEmpty() && token.isOneOf(OTHER_BLOCKS)) {
                return false;
            }
            tokens.add(token);
            before = kind;
        }
        parameters = values != null && values.size() == count ? values : List.of(); // with a NULL their places are not known
        return !in.isDoubtful() && !in.hasOptional();
    }

    private Token token(final int index) {
        return index >= 0 && index < tokens.size() ? tokens.get(index) : END;
    }

    private boolean skips(final String word) {
        final boolean is = token(at).is(word);
        at += is ? 1 : 0;
        return is;
    }

    /** The first token from {@code from} on that meets {@code wanted} outside of parentheses, or else {@code to}. */
    private int find(final int from, final int to, final IntPredicate wanted) {
        int depth = 0;
        for (int index = from; index < to; index++) {
            if (depth == 0 && wanted.test(index)) {
                return index;
            }
            depth += token(index).kind == '(' ? 1 : token(index).kind == ')' ? -1 : 0;
        }
        return to;
    }

    private boolean select() {
        at = find(0, tokens.size(), index -> token(index).is("from"));
        if (!token(0).is("select") || !skips("from") || !table()) {
            return false;
        }
        while (token(at) != END && !token(at).is("where") && !token(at).isOneOf(AFTER_WHERE)) {
            if (!join()) {
                return false;
            }
        }
        if (skips("where")) {
            condition(at, find(at, tokens.size(), index -> token(index).isOneOf(AFTER_WHERE)), null, 0);
        }
        propagate();
        return true;
    }

    private boolean table() {
        if (!token(at).isName() || tables.size() == TABLES_MAX) {
            return false;
        }
        final boolean hasSchema = token(at + 1).kind == '.' && token(at + 2).isName();
        final String schema = hasSchema ? token(at).text : defaultSchema;
        final String name = token(at + (hasSchema ? 2 : 0)).text;
        at += hasSchema ? 3 : 1;
        skips("as");
        final String alias = token(at).isName() ? token(at++).text : name;
        final boolean isUnique = tables.stream().noneMatch(other -> other.alias.equalsIgnoreCase(alias));
        tables.add(new Table(new SqlName(schema, name, SqlName.Access.READ), alias));
        return isUnique;
    }

    private boolean join() {
        if (token(at).kind == ',') {
            at++;
            return table();
        }
        final boolean isLeft = skips("left");
        if (!skips(isLeft ? "outer" : "inner") && !isLeft) {
            skips("cross");
        }
        if (!skips("join") || !table()) {
            return false;
        }
        if (!skips("on")) {
            return !isLeft;
        }
        final int end = find(at, tokens.size(), this::endsJoin);
        condition(at, end, isLeft ? tables.getLast() : null, 0);
        at = end;
        return true;
    }

    /** {@code LEFT} and {@code RIGHT} before a parenthesis are functions. */
    private boolean endsJoin(final int index) {
        final Token token = token(index);
        return token.kind == ',' || token.isOneOf(AFTER_WHERE)
            || token.isOneOf(AFTER_ON) && !((token.is("left") || token.is("right")) && token(index + 1).kind == '(');
    }

    /** {@code only}: the table of a left join, whose condition rules out no row of another table. */
    private void condition(final int from, final int to, final @Nullable Table only, final int nested) {
        if (nested > NESTED_MAX || find(from, to, index -> token(index).isOneOf(NO_CONJUNCTION) || token(index).kind == '|'
            || token(index).kind == SqlTokens.ASSIGN || token(index).is("between") && isNestedBetween(index, to)) < to) {
            return;
        }
        int begin = from;
        while (begin < to) {
            int end = find(begin, to, index -> token(index).is("and") || token(index).is("between"));
            if (end < to && token(end).is("between")) {
                end = nextAnd(nextAnd(end, to) + 1, to);
            } else if (token(begin).kind == '(' && find(begin + 1, end, index -> token(index).kind == ')') == end - 1) {
                condition(begin + 1, end - 1, only, nested + 1);
            } else {
                comparison(tokens.subList(begin, end), only);
            }
            begin = end + 1;
        }
    }

    /** Tells whether another {@code BETWEEN} follows this one within the same condition. */
    private boolean isNestedBetween(final int between, final int to) {
        final int end = nextAnd(nextAnd(between, to) + 1, to);
        return find(between + 1, end, index -> token(index).is("between")) < end;
    }

    private int nextAnd(final int from, final int to) {
        return find(from, to, index -> token(index).is("and"));
    }

    private void comparison(final List<Token> all, final @Nullable Table only) {
        int operator = 0;
        while (operator < all.size() && all.get(operator).kind != '=' && !all.get(operator).is("in")) {
            operator++;
        }
        if (operator >= all.size() - 1) {
            return;
        }
        final List<Token> left = all.subList(0, operator);
        final List<Token> right = all.subList(operator + 1, all.size());
        if (all.get(operator).kind == '=') {
            equality(left, right, only);
            equality(right, left, only);
        } else if (right.size() > 2 && right.getFirst().kind == '(' && right.getLast().kind == ')') {
            lookUp(column(left), values(right.subList(1, right.size() - 1)), only);
        }
    }

    private void equality(final List<Token> restricted, final List<Token> by, final @Nullable Table only) {
        final Column column = column(restricted);
        final Column other = column(by);
        if (column != null && other != null && (only == null || only.equals(column.table))) {
            equalities.add(new Equality(other, column));
        } else {
            lookUp(column, value(by), only);
        }
    }

    private void lookUp(final @Nullable Column column, final @Nullable List<Long> values, final @Nullable Table only) {
        if (column != null && values != null && (only == null || only.equals(column.table))) {
            lookups.add(new Lookup(column, values, Set.of(column)));
        }
    }

    /** Carries each lookup along the equalities, to the columns that have none yet. */
    private void propagate() {
        final Set<Column> restricted = lookups.stream().map(Lookup::column).collect(Collectors.toCollection(HashSet::new));
        for (int next = 0; next < lookups.size(); next++) {
            final Lookup known = lookups.get(next);
            for (final Equality equality : equalities) {
                if (equality.from.equals(known.column) && restricted.add(equality.to)) {
                    final Set<Column> compared = new HashSet<>(known.compared);
                    compared.add(equality.to);
                    lookups.add(new Lookup(equality.to, known.values, compared));
                }
            }
        }
    }

    private @Nullable Column column(final List<Token> name) {
        if (name.isEmpty() || !name.getFirst().isName() || !name.getLast().isName()) {
            return null;
        }
        final String column = name.getLast().text.toLowerCase(Locale.ROOT);
        if (name.size() == 1) {
            return tables.size() == 1 ? new Column(tables.getFirst(), column) : null;
        }
        return name.size() != 3 || name.get(1).kind != '.' ? null : tables.stream()
            .filter(table -> table.alias.equals(name.getFirst().text)).findFirst().map(table -> new Column(table, column)).orElse(null);
    }

    private @Nullable List<Long> values(final List<Token> list) {
        final List<Long> values = new ArrayList<>();
        int begin = 0;
        for (int end = 0; end <= list.size(); end++) {
            if (end == list.size() || list.get(end).kind == ',') {
                final List<Long> value = value(list.subList(begin, end));
                if (value == null) {
                    return null;
                }
                values.addAll(value);
                begin = end + 1;
            }
        }
        return values;
    }

    /** The integers that {@code literal} may stand for; null: it may be something else. */
    private @Nullable List<Long> value(final List<Token> literal) {
        final boolean isNegative = literal.size() == 2 && literal.getFirst().kind == '-';
        if (literal.size() != (isNegative ? 2 : 1)) {
            return null;
        }
        final Token token = literal.getLast();
        if (token.kind == SqlTokens.NUMBER) {
            return DIGITS.matcher(token.text).matches() ? List.of(Long.valueOf((isNegative ? "-" : "") + token.text)) : null;
        }
        final boolean isParameter = token.kind == '?' && token.parameter < parameters.size();
        final String text = isParameter ? parameters.get(token.parameter) : token.kind == SqlTokens.STRING ? token.text : "";
        if (isNegative || !EXACT_STRING.matcher(text).matches()) {
            return null;
        }
        final long value = Long.parseLong(text);
        // The digits of a parameter do not tell whether its type has a sign.
        final long signed = value >> Byte.SIZE == 0 ? (byte) value : value >> Short.SIZE == 0 ? (short) value
            : value >> Integer.SIZE == 0 ? (int) value : value;
        return isParameter && signed != value ? List.of(value, signed) : List.of(value);
    }
}
