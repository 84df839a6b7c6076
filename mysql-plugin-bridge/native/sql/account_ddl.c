// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

#include "account_ddl.h"

#include "statement.h"

static bool alters_user(const struct statement *statement) {
    return statement_begins_with(statement, "ALTER ") && statement_is_about(statement, "USER ");
}

bool account_ddl_empties_password(const struct statement *statement) {
    for (struct lexer lexer = lexer_begin(statement); alters_user(statement) && lexer_advance(&lexer);) {
        if (token_is(lexer.before, "BY ") && lexer.token.kind == TOKEN_QUOTED && lexer.token.length == 2) {
            return true;
        }
    }
    return false;
}

// To the next plugin that has neither a password nor a hash behind it. False at the end.
static bool advance_to_lone_plugin(struct lexer *lexer) {
    while (lexer_advance(lexer)) {
        if (token_is(lexer->before, "IDENTIFIED ") && token_is(lexer->token, "WITH ") && lexer_advance(lexer) &&
            !token_is(lexer_peek(*lexer), "AS BY ")) {
            return true;
        }
    }
    return false;
}

bool account_ddl_names_plugin_alone(const struct statement *statement) {
    struct lexer lexer = lexer_begin(statement);
    return advance_to_lone_plugin(&lexer);
}

void account_ddl_add_with_empty_hashes(const struct statement *statement, struct text *to) {
    const char *rest = statement->text;
    struct lexer lexer = lexer_begin(statement);
    while (advance_to_lone_plugin(&lexer)) {
        const char *behind = lexer.token.at + lexer.token.length;
        text_add(to, rest, (size_t)(behind - rest));
        text_format(to, " AS ''");
        rest = behind;
    }
    text_add(to, rest, (size_t)(lexer.end - rest));
}
