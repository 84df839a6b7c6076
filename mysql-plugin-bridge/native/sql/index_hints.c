// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

#include "index_hints.h"

#include "statement.h"

bool view_may_hint_index_of(const struct statement *statement, const char *table) {
    if (!token_is(statement_object(statement), "VIEW ") || !statement_has_pair(statement, "FORCE USE IGNORE ", "INDEX KEY ")) {
        return false;
    }
    for (const char *at = table; *at; at++) {
        if (*at & 0x80) { // the text need not be in UTF-8
            return true;
        }
    }
    struct lexer lexer = lexer_begin(statement);
    while (!token_spells(lexer.token, table) && lexer_advance(&lexer)) {
    }
    return lexer.token.kind != TOKEN_END;
}
