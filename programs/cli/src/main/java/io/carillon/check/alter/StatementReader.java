// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.check.alter;

import io.carillon.check.alter.TableChange.Addition;
import io.carillon.check.alter.TableChange.Drop;
import io.carillon.check.rows.TableName;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Reads the user's statement, and refuses every clause that is not known to be safe. Trying it on a copy would not do for that: a clause
 * such as RENAME TO or EXCHANGE PARTITION reaches beyond the copy.
 */
public final class StatementReader {
    private static final String COLUMNS = "a column cannot change node after node: rows that are written meanwhile would differ between "
        + "the nodes without any error. Adding a column is usually instant anyway";
    private static final String CONSTRAINTS = "a primary key, unique key, foreign key or check cannot change node after node: the nodes "
        + "would accept different rows, and miss conflicts between them";
    private static final String[] CONSTRAINT_WORDS = {"UNIQUE", "PRIMARY", "FOREIGN", "CONSTRAINT", "CHECK"};
    private static final String[] SPECIAL_INDEX_WORDS = {"FULLTEXT", "SPATIAL", "VECTOR"};

    private final SqlCursor sql;
    private final @Nullable String defaultDatabase;
    private final List<Drop> drops = new ArrayList<>();
    private final List<Addition> additions = new ArrayList<>();
    private final Map<String, String> options = new HashMap<>();
    private boolean rebuilds;

    private StatementReader(final List<SqlToken> tokens, final @Nullable String defaultDatabase) {
        this.sql = new SqlCursor(tokens);
        this.defaultDatabase = defaultDatabase;
    }

    public static TableChange read(final String statement, final @Nullable String defaultDatabase) throws Refused {
        if (statement.indexOf('\uFFFD') >= 0) {
            throw new Refused("the statement is not in UTF-8");
        }
        final List<SqlToken> tokens = SqlToken.split(statement);
        if (!tokens.isEmpty() && tokens.getLast().is(";")) {
            tokens.removeLast();
        }
        if (tokens.stream().anyMatch(token -> token.is(";"))) {
            throw new Refused("the command takes one statement");
        }
        if (tokens.stream().anyMatch(SqlToken::opensVersionedComment)) {
            throw new Refused("the statement has a versioned comment. Write it without /*! and */");
        }
        return new StatementReader(tokens, defaultDatabase).change();
    }

    private TableChange change() throws Refused {
        final TableName table = statement();
        final TableChange change = new TableChange(table, drops, additions, options, rebuilds);
        if (!change.changesDefinition() && !rebuilds) {
            throw new Refused("the statement changes nothing");
        }
        final Set<String> names = new TreeSet<>(String.CASE_INSENSITIVE_ORDER);
        for (final String name : change.indexNames()) {
            if (!names.add(name)) {
                throw new Refused("the statement names the index " + name + " twice. To replace an index, give the new one another name: "
                    + "the names tell which nodes have been changed");
            }
        }
        return change;
    }

    private TableName statement() throws Refused {
        final TableName table;
        if (sql.skips("ALTER", "TABLE") || sql.skips("ALTER", "ONLINE", "TABLE")) {
            table = table();
            while (sql.hasNext()) {
                clause();
                sql.skips(",");
            }
        } else if (sql.skips("OPTIMIZE", "TABLE")) {
            table = table();
            rebuilds = true;
            if (sql.skips(",")) {
                throw new Refused("the statement names several tables. Run the command once for each");
            }
        } else if (sql.skips("DROP", "INDEX")) {
            drop();
            sql.expect("ON");
            table = table();
        } else if (sql.skips("CREATE") && (sql.peek().is("INDEX", "UNIQUE") || sql.peek().is(SPECIAL_INDEX_WORDS))) {
            refuseOtherKeys();
            sql.expect("INDEX");
            final String name = nameOfNewIndex();
            final String type = indexType();
            sql.expect("ON");
            table = table();
            addition(name, type);
        } else {
            throw Refused.incompatible("only ALTER TABLE, CREATE INDEX, DROP INDEX and OPTIMIZE TABLE can run node after node");
        }
        while (sql.hasNext()) {
            if (!skipsMethod()) {
                throw sql.unexpected("to end");
            }
        }
        return table;
    }

    private TableName table() throws Refused {
        final String first = sql.name();
        if (sql.skips(".")) {
            return new TableName(first, sql.name());
        }
        if (defaultDatabase == null) {
            throw new Refused("the statement names no database. Write DATABASE." + first + ", or use --database");
        }
        return new TableName(defaultDatabase, first);
    }

    private void clause() throws Refused {
        final String clause = sql.rest();
        if (sql.skips("ADD", "INDEX") || sql.skips("ADD", "KEY")) {
            addition(nameOfNewIndex(), indexType());
        } else if (sql.skips("DROP", "INDEX") || sql.skips("DROP", "KEY")) {
            drop();
        } else if (sql.skips("FORCE") || sql.skips("ENGINE", "=", "InnoDB") || sql.skips("ENGINE", "InnoDB")) {
            rebuilds = true;
        } else if (sql.peek().is(TableShape.OPTIONS)) {
            final String option = sql.next().text().toUpperCase(Locale.ROOT);
            sql.skips("=");
            options.put(option, option.equals(TableChange.COMMENT) ? string() : word());
        } else if (!skipsMethod()) {
            throw refusalOf(clause);
        }
    }

    private Refused refusalOf(final String clause) throws Refused {
        if (sql.skips("ADD") || sql.skips("DROP") || sql.skips("ALTER") || sql.skips("CHANGE") || sql.skips("MODIFY")
            || sql.skips("RENAME", "COLUMN")) {
            refuseOtherKeys();
            if (!sql.peek().is("INDEX", "KEY", "PARTITION", "SYSTEM", "PERIOD")) {
                return Refused.incompatible(COLUMNS);
            }
        }
        return Refused.incompatible("only indexes that are not unique, FORCE, ENGINE=InnoDB, ROW_FORMAT, KEY_BLOCK_SIZE and COMMENT can "
            + "change node after node, and the statement has: " + clause);
    }

    private void refuseOtherKeys() throws Refused {
        if (sql.peek().is(CONSTRAINT_WORDS)) {
            throw Refused.incompatible(CONSTRAINTS);
        }
        if (sql.peek().is(SPECIAL_INDEX_WORDS)) {
            throw Refused.incompatible("a full-text, spatial or vector index cannot change node after node: it can make a node reject rows "
                + "that the others accept");
        }
    }

    /** The command chooses algorithm and lock itself, so it accepts only what its choice fulfils for the cluster as a whole. */
    private boolean skipsMethod() throws Refused {
        if (!sql.skips("ALGORITHM") && !sql.skips("LOCK")) {
            return false;
        }
        sql.skips("=");
        if (!sql.next().is("DEFAULT", "INPLACE", "NONE")) {
            throw new Refused("the command changes each node in place, and chooses the lock itself. Leave out ALGORITHM and LOCK");
        }
        return true;
    }

    private void drop() throws Refused {
        final boolean mayBeMissing = sql.skips("IF", "EXISTS");
        drops.add(new Drop(sql.name(), mayBeMissing));
    }

    private String nameOfNewIndex() throws Refused {
        sql.skips("IF", "NOT", "EXISTS");
        if (sql.peek().is("(", "USING")) {
            throw new Refused("the new index has no name. Give it one: the names tell which nodes have been changed");
        }
        return sql.name();
    }

    private String indexType() throws Refused {
        return sql.skips("USING") ? " USING " + word() : "";
    }

    private void addition(final String name, final String type) throws Refused {
        final List<List<SqlToken>> parts = sql.list();
        if (!parts.stream().allMatch(part -> part.getFirst().isName())) {
            throw Refused.incompatible("an index on an expression cannot change node after node: it adds a hidden column");
        }
        final StringBuilder definition = new StringBuilder(parts.stream().map(SqlToken::join).collect(Collectors.joining(", ", "(", ")")));
        definition.append(type);
        while (sql.peek().is("USING", "COMMENT", "VISIBLE", "INVISIBLE", "IGNORED")) {
            final SqlToken option = sql.next();
            definition.append(' ').append(option.text()).append(option.is("USING") ? " " + word() : "")
                .append(option.is("COMMENT") ? " " + string() : "");
        }
        additions.add(new Addition(name, definition.toString()));
    }

    private String string() throws Refused {
        if (!sql.peek().isString()) {
            throw sql.unexpected("a string");
        }
        return sql.next().text();
    }

    private String word() throws Refused {
        if (!sql.peek().text().matches("\\w+")) {
            throw sql.unexpected("a keyword or a number");
        }
        return sql.next().text();
    }
}
