// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

#include "table_ddl.h"

#include "varying.h"

#include <string.h>
#include <strings.h>

// What else than a column's name may begin a part of a table's definition.
#define NO_COLUMNS "INDEX KEY UNIQUE PRIMARY CONSTRAINT FOREIGN CHECK FULLTEXT SPATIAL PARTITION "

static int depth_change(struct token token) { return token_is(token, "( ") - token_is(token, ") "); }

static bool sets_counter(const struct lexer *lexer) {
    const struct token next = lexer_peek(*lexer);
    return token_is(lexer->token, "AUTO_INCREMENT ") &&
           (token_is(next, "= ") || (next.kind == TOKEN_WORD && *next.at >= '0' && *next.at <= '9'));
}

// From a column's name to the comma or parenthesis that ends its definition. An index or a constraint is passed over alike.
static void read_column(struct lexer *lexer, struct token present_name, bool is_new, struct table_ddl *ddl) {
    const bool is_column = !token_is(lexer->token, NO_COLUMNS);
    bool is_in_default = false;
    for (int depth = 0; lexer_advance(lexer) && (depth > 0 || !token_is(lexer->token, ", ) ")); depth += depth_change(lexer->token)) {
        if (depth == 0) {
            // MariaDB's defaults need no parentheses around them, so one lasts until the next attribute.
            is_in_default = token_is(lexer->before, "DEFAULT ") ||
                            (is_in_default && !token_is(lexer->token, "REFERENCES CHECK CONSTRAINT COMMENT AFTER "));
        }
        if (is_column && depth == 0 && token_is(lexer->token, "AUTO_INCREMENT SERIAL ") &&
            !token_is(lexer->before, "AFTER REFERENCES CONSTRAINT . ")) {
            ddl->numbered = present_name;
        }
        // The function DEFAULT() computes the default of another column anew, which the text does not show.
        const bool takes_other_default = token_is(lexer->token, "DEFAULT ") && (depth > 0 || token_is(lexer->before, "DEFAULT "));
        if (is_new && is_in_default && (takes_other_default || varying_is_called(lexer))) {
            ddl->varying_default = lexer->token;
            ddl->has_default_of_sequence |= varying_is_next_value(lexer);
            ddl->has_default_of_node |= !varying_is_made_equal(lexer) && !varying_is_next_value(lexer);
        }
    }
}

// Whether another clause of the statement may add the column at which the lexer stands.
static bool is_added(const struct lexer *column) {
    const struct token name = token_unquoted(column->token);
    bool is_behind_add = false;
    for (struct lexer lexer = lexer_begin(column->statement); lexer_advance(&lexer);) {
        const struct token other = token_unquoted(lexer.token);
        is_behind_add = token_is(lexer.before, "ADD ") || (is_behind_add && !token_is(lexer.before, "ALTER MODIFY CHANGE DROP "));
        if (is_behind_add && token_is(lexer.before, "ADD COLUMN EXISTS ( , ") && other.length == name.length &&
            strncasecmp(other.at, name.at, name.length) == 0) {
            return true;
        }
    }
    return false;
}

// From ADD, ALTER, MODIFY or CHANGE to the end of that clause.
static void read_columns(struct lexer *lexer, struct table_ddl *ddl) {
    const bool adds = token_is(lexer->token, "ADD ");
    const bool renames = token_is(lexer->token, "CHANGE ");
    lexer_advance(lexer);
    while (token_is(lexer->token, "COLUMN IF NOT EXISTS ") && lexer_advance(lexer)) {
    }
    if (token_is(lexer->token, "( ")) {
        while (!token_is(lexer->token, ") ") && lexer_advance(lexer)) {
            read_column(lexer, lexer->token, adds, ddl);
        }
        return;
    }
    const struct token present_name = lexer->token;
    const bool is_new = adds || is_added(lexer);
    if (renames) {
        lexer_advance(lexer);
    }
    read_column(lexer, present_name, is_new, ddl);
}

static void read_alterations(const struct statement *statement, struct table_ddl *ddl) {
    for (struct lexer lexer = lexer_begin(statement); lexer_advance(&lexer);) {
        // MODIFY is not reserved, so a table, column or index may have that name.
        if (token_is(lexer.token, "ADD ALTER MODIFY CHANGE ") &&
            !token_is(lexer.before, "TABLE . ( COLUMN INDEX KEY CONSTRAINT DROP ALTER RENAME TO AS BY ")) {
            read_columns(&lexer, ddl);
        }
    }
}

static void read_option(const struct lexer *lexer, struct table_ddl *ddl) {
    ddl->sets_counter |= sets_counter(lexer);
    ddl->has_options |= lexer->token.kind == TOKEN_WORD && !token_is(lexer->before, "CREATE TABLE EXISTS . ") &&
                        !token_is(lexer->token, "NOT EXISTS ENGINE InnoDB AS IGNORE REPLACE ");
    ddl->opens_transaction |= ddl->creates && token_is(lexer->token, "START ") && token_is(lexer_peek(*lexer), "TRANSACTION ");
    if (token_is(lexer->token, "ENGINE ") &&
        !token_is(lexer->before, "TABLE EXISTS LIKE . ADD MODIFY CHANGE COLUMN DROP ALTER RENAME TO AS AFTER BY INDEX KEY ON ")) {
        struct lexer value = *lexer;
        lexer_advance(&value);
        ddl->engine = token_is(value.token, "= ") ? lexer_peek(value) : value.token;
    }
}

// Acts at the parenthesis that opens an expression, unless that is within the one that was read last.
static void read_expression(const struct lexer *lexer, int depth, const char **read_to, struct table_ddl *ddl) {
    if (!token_is(lexer->token, "( ") || !token_is(lexer->before, "AS CHECK ( , ") ||
        token_is(lexer_peek(*lexer), "SELECT WITH TABLE VALUES ") || lexer->token.at < *read_to) {
        return;
    }
    struct lexer end = *lexer;
    for (int open = depth; open >= depth && lexer_advance(&end);) {
        open += depth_change(end.token);
    }
    *read_to = end.token.at;
    ddl->has_expressions = true;
    ddl->has_functional_key |= token_is(lexer->before, "( , ");
    ddl->has_virtual_values |= !token_is(lexer->before, "CHECK ") && !token_is(lexer_peek(end), "STORED ");
}

static bool has_comma(const struct statement *statement) { return memchr(statement->text, ',', statement->length) != NULL; }

static bool begins_query(const struct lexer *lexer) {
    return !token_is(lexer->before, "CREATE . ") &&
           (token_is(lexer->token, "SELECT TABLE ") || (token_is(lexer->token, "VALUES ") && token_is(lexer_peek(*lexer), "ROW ")));
}

struct table_ddl table_ddl_read(const struct statement *statement) {
    struct lexer lexer = lexer_begin(statement);
    const bool alters = token_is(lexer.token, "ALTER ");
    const bool optimizes = token_is(lexer.token, "OPTIMIZE ");
    const bool begins_with_create = token_is(lexer.token, "CREATE ");
    while (begins_with_create && token_is(lexer_peek(lexer), "OR REPLACE ")) {
        lexer_advance(&lexer);
    }
    struct table_ddl ddl = {.creates = begins_with_create && token_is(lexer_peek(lexer), "TABLE ")};
    ddl.replaces = ddl.creates && token_is(lexer.token, "REPLACE ");
    ddl.computes_rows = alters || optimizes || (begins_with_create && !ddl.creates);
    if (!alters && !begins_with_create) {
        return ddl;
    }
    if (ddl.replaces) {
        lexer_advance(&lexer); // behind REPLACE, the word TABLE would begin a query
    }
    int depth = 0;
    int default_depth = 0; // not 0: within the parentheses of a default, which begin at this depth
    const char *expression_end = statement->text;
    bool follows_constraint = false; // the token before is the name of a constraint
    while (lexer_advance(&lexer) && !(ddl.selects = ddl.creates && begins_query(&lexer))) {
        ddl.has_unnamed_check |= token_is(lexer.token, "CHECK ") && token_is(lexer_peek(lexer), "( ") && !follows_constraint;
        follows_constraint = token_is(lexer.before, "CONSTRAINT ");
        depth += depth_change(lexer.token);
        if (depth < default_depth) {
            default_depth = 0;
        } else if (!default_depth && token_is(lexer.before, "DEFAULT ") && token_is(lexer.token, "( ")) {
            default_depth = depth;
        }
        ddl.if_not_exists |= token_is(lexer.token, "EXISTS ");
        ddl.copies |= ddl.creates && token_is(lexer.token, "LIKE ") && (depth == 0 || token_is(lexer.before, "( "));
        ddl.has_key |= token_is(lexer.token, "PRIMARY UNIQUE SERIAL ") ||
                       (token_is(lexer.token, "KEY ") && !token_is(lexer.before, ", ( FOREIGN FULLTEXT SPATIAL BY "));
        read_expression(&lexer, depth, &expression_end, &ddl);
        ddl.changes_keys |= token_is(lexer.token, "INDEX KEY UNIQUE PRIMARY SERIAL DROP ");
        ddl.computes_rows &= !token_is(lexer.token, "KEYS ") || has_comma(statement); // as a dump has it around each table's rows
        ddl.moves_files |= token_is(lexer.token, "DISCARD IMPORT ") && token_is(lexer_peek(lexer), "TABLESPACE PARTITION ");
        ddl.names_directory |= token_is(lexer.token, "DIRECTORY ") && token_is(lexer.before, "DATA ");
        if (!default_depth && varying_is_called_in_generator(&lexer)) {
            ddl.varying_generator = lexer.token;
        }
        if (depth == 0) {
            read_option(&lexer, &ddl);
        }
    }
    ddl.computes_rows |= ddl.selects;
    if (alters) {
        read_alterations(statement, &ddl);
    }
    return ddl;
}

bool table_ddl_drops_column(const struct statement *statement, const char *column) {
    for (struct lexer lexer = lexer_begin(statement); lexer_advance(&lexer);) {
        if (token_is(lexer.before, "DROP ") && token_spells(token_is(lexer.token, "COLUMN ") ? lexer_peek(lexer) : lexer.token, column)) {
            return true;
        }
    }
    return false;
}

// The server prints no default for these types, whether they have one or not.
#define TYPES_WITHOUT_DEFAULT "TINYBLOB BLOB MEDIUMBLOB LONGBLOB TINYTEXT TEXT MEDIUMTEXT LONGTEXT "

// From a column's name to the comma or parenthesis that ends its definition. Tells whether it is a column without any of the words.
static bool column_lacks(struct lexer *lexer, const char *words) {
    bool lacks = !token_is(lexer->token, NO_COLUMNS);
    for (int depth = 0; lexer_advance(lexer) && (depth > 0 || !token_is(lexer->token, ", ) ")); depth += depth_change(lexer->token)) {
        lacks &= depth > 0 || !token_is(lexer->token, words);
    }
    return lacks;
}

bool table_ddl_has_visible_column(const struct statement *statement) {
    struct lexer lexer = lexer_begin(statement);
    while (lexer_advance(&lexer) && !token_is(lexer.token, "( ")) {
    }
    while (!token_is(lexer.token, ") ") && lexer_advance(&lexer)) {
        if (column_lacks(&lexer, "INVISIBLE ")) {
            return true;
        }
    }
    return false;
}

size_t table_ddl_add_dropping_of_defaults(const struct statement *statement, struct text *to) {
    size_t count = 0;
    struct lexer lexer = lexer_begin(statement);
    const char *table = NULL;
    while (lexer_advance(&lexer) && !token_is(lexer.token, "( ")) {
        table = token_is(lexer.before, "TABLE EXISTS ") ? lexer.token.at : table;
    }
    const char *behind_table = lexer.token.at;
    while (table && !token_is(lexer.token, ") ") && lexer_advance(&lexer)) {
        const struct token column = lexer.token;
        const bool prints_default = !token_is(lexer_peek(lexer), TYPES_WITHOUT_DEFAULT);
        if (!column_lacks(&lexer, "DEFAULT NOT GENERATED AUTO_INCREMENT ") || !prints_default) {
            continue;
        }
        if (count++ == 0) {
            text_format(to, "ALTER TABLE %.*s", (int)(behind_table - table), table);
        } else {
            text_format(to, ", ");
        }
        text_format(to, "ALTER %.*s DROP DEFAULT", (int)column.length, column.at);
    }
    return count;
}
