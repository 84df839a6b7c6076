// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

#include "written_tables.h"

#include "statement.h"

// The names by which an UPDATE or DELETE of several tables chooses those that it writes.
struct targets {
    bool are_all;
    struct text names; // each with an empty database
};

static int depth_change(struct token token) { return token_is(token, "( ") - token_is(token, ") "); }

// To the next of these words that is not within parentheses. Behind a dot it would be a name.
static void advance_to(struct lexer *lexer, const char *words) {
    for (int depth = 0; lexer->token.kind != TOKEN_END; lexer_advance(lexer)) {
        if (depth == 0 && token_is(lexer->token, words) && !token_is(lexer->before, ". ")) {
            return;
        }
        depth += depth_change(lexer->token);
    }
}

static void add_target(struct targets *targets, struct token name) {
    text_add(&targets->names, "", 1);
    token_add_name(name, &targets->names);
    for (size_t i = 0; i < name.length; i++) {
        targets->are_all |= name.at[i] & 0x80; // token_spells does not know the cases of such letters
    }
}

static bool is_target(const struct targets *targets, struct token token) {
    bool is = targets->are_all || targets->names.failed;
    for (const char *database = NULL, *name = NULL; !is && names_next(&targets->names, &database, &name);) {
        is = token_spells(token, name);
    }
    return is;
}

// From SET on. A column without a table may be of any table.
static void read_assignments(struct lexer lexer, struct targets *targets) {
    do {
        struct token table = {.kind = TOKEN_END};
        while (lexer_advance(&lexer) && !token_is(lexer.token, "= : ")) {
            table = token_is(lexer.token, ". ") ? lexer.before : table;
        }
        targets->are_all |= !token_is_name(table);
        add_target(targets, table);
        advance_to(&lexer, ", WHERE ORDER LIMIT ");
    } while (token_is(lexer.token, ", "));
}

// From the word before a list of tables and joins to `end`. Other names in there, such as those of columns, are added like tables.
static void add_chosen(struct lexer lexer, const char *end, const struct targets *targets, const char *database, struct text *names) {
    while (lexer_advance(&lexer) && lexer.token.at < end) {
        if (!token_is_name(lexer.token) || token_is(lexer.before, ". ")) {
            continue;
        }
        struct lexer table = lexer;
        if (token_is(lexer_peek(table), ". ")) {
            lexer_advance(&table);
            lexer_advance(&table);
        }
        struct lexer alias = table;
        while (lexer_advance(&alias) && token_is(alias.token, "AS ")) {
        }
        if (is_target(targets, table.token) || is_target(targets, alias.token) || token_is(alias.token, "PARTITION ")) {
            statement_add_name(lexer, database, names);
        }
    }
}

static void add_updated(struct lexer update, const char *database, struct text *names) {
    struct targets targets = {0};
    struct lexer set = update;
    advance_to(&set, "SET ");
    read_assignments(set, &targets);
    add_chosen(update, set.token.at, &targets, database, names);
    text_free(&targets.names);
}

// The targets stand before FROM, or between FROM and USING. A statement with one table has neither form.
static void add_deleted(struct lexer lexer, const char *database, struct text *names) {
    while (lexer_advance(&lexer) && token_is(lexer.token, "LOW_PRIORITY QUICK IGNORE ")) {
    }
    struct targets targets = {0};
    struct lexer tables = lexer;
    const bool begins_with_from = token_is(lexer.token, "FROM ");
    advance_to(&tables, begins_with_from ? "USING WHERE " : "FROM ");
    if (begins_with_from && !token_is(tables.token, "USING ")) {
        targets.are_all = true;
        tables = lexer;
    }
    for (; lexer.token.at < tables.token.at; lexer_advance(&lexer)) {
        add_target(&targets, lexer.token);
    }
    struct lexer end = tables;
    advance_to(&end, "WHERE ");
    add_chosen(tables, end.token.at, &targets, database, names);
    text_free(&targets.names);
}

bool written_tables_add(const struct statement *statement, const char *database, struct text *names) {
    struct lexer lexer = lexer_begin(statement);
    if (token_is(lexer.token, "WITH ")) {
        advance_to(&lexer, "UPDATE DELETE SELECT ");
    }
    if (token_is(lexer.token, "UPDATE ")) {
        add_updated(lexer, database, names);
    } else if (token_is(lexer.token, "DELETE ")) {
        add_deleted(lexer, database, names);
    } else if (token_is(lexer.token, "INSERT REPLACE LOAD ")) {
        if (token_is(lexer.token, "LOAD ")) {
            advance_to(&lexer, "TABLE ");
        }
        while (lexer_advance(&lexer) && token_is(lexer.token, "LOW_PRIORITY DELAYED HIGH_PRIORITY IGNORE INTO ")) {
        }
        statement_add_name(lexer, database, names);
    } else {
        return false;
    }
    return true;
}
