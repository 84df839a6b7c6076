// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

#include "lock_timeouts.h"

#include "sql/editing.h"
#include "sql/statement.h"

// Only the innermost list counts, and in it the last value of a variable.
static void override_settings(const struct statement *body, struct edit *edit) {
    const struct statement settings = {edit->original->text, (size_t)(body->text - edit->original->text), body->sql_mode,
                                       body->server_version};
    bool has_timeout = false;
    struct lexer lexer = lexer_begin(&settings);
    while (lexer_advance(&lexer)) {
        has_timeout |= token_spells(lexer.token, "lock_wait_timeout") || token_spells(lexer.token, "innodb_lock_wait_timeout");
        if (has_timeout && lexer_peek(lexer).kind == TOKEN_END) {
            text_format(edit_replace(edit, lexer.token.at, lexer.token.at), ", lock_wait_timeout=%d, innodb_lock_wait_timeout=%d ",
                        METADATA_LOCK_SECONDS, ROW_LOCK_SECONDS);
        }
    }
}

// The lexer cuts a number such as +0.5 into several tokens.
static void pass_number(struct lexer *lexer) {
    if (token_is(lexer_peek(*lexer), "+ ")) {
        lexer_advance(lexer);
    }
    while (lexer_advance(lexer) && lexer_peek(*lexer).at == token_end(lexer->token) &&
           (lexer_peek(*lexer).kind == TOKEN_WORD || token_is(lexer_peek(*lexer), ". + - "))) {
    }
}

// Neither word is reserved. They are a clause only behind the name of a table, and in CREATE INDEX behind the list of columns.
static void remove_clauses(const struct statement *body, struct edit *edit) {
    const bool creates = statement_begins_with(body, "CREATE ");
    const bool has_one_table = statement_begins_with(body, "ALTER ");
    bool may_follow = false;
    for (struct lexer lexer = lexer_begin(body); lexer_advance(&lexer);) {
        if (may_follow && token_is(lexer.token, "NOWAIT WAIT ") && !token_is(lexer_peek(lexer), "= ")) {
            const char *begin = lexer.token.at;
            if (token_is(lexer.token, "WAIT ")) {
                pass_number(&lexer);
            }
            edit_replace(edit, begin, token_end(lexer.token));
        }
        if (may_follow && has_one_table) {
            return;
        }
        may_follow = creates ? token_is(lexer.token, ") ")
                             : !may_follow && token_is(lexer.before, "TABLE TABLES TRUNCATE EXISTS ON TO , . ") &&
                                   !token_is(lexer.token, "TABLE IF ") && !token_is(lexer_peek(lexer), ". ");
    }
}

static bool can_have_clause(const struct statement *body) {
    struct lexer lexer = lexer_begin(body);
    const struct token verb = lexer.token;
    while (lexer_advance(&lexer) && token_is(lexer.token, "OR REPLACE ONLINE IGNORE UNIQUE FULLTEXT SPATIAL VECTOR ")) {
    }
    const char *objects = token_is(verb, "CREATE ") ? "INDEX " : "INDEX TABLE TABLES ";
    return token_is(verb, "TRUNCATE OPTIMIZE ") || (token_is(verb, "CREATE ALTER DROP RENAME ") && token_is(lexer.token, objects));
}

void lock_timeouts_add_without(const struct statement *whole, struct text *to) {
    const struct statement body = statement_without_settings(*whole);
    struct edit edit = {whole, to, 0};
    override_settings(&body, &edit);
    if (can_have_clause(&body)) {
        remove_clauses(&body, &edit);
    }
    text_add(to, whole->text + edit.done, whole->length - edit.done);
}
