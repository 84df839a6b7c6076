// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

// Cuts the text of a statement into words, quoted texts and signs, as the server does. It knows no grammar.
#ifndef CARILLON_LEXER_H
#define CARILLON_LEXER_H

#include "text.h"

#include <limits.h>
#include <stdint.h>

enum { MODE_ANSI_QUOTES = 1 << 2, MODE_NO_BACKSLASH_ESCAPES = 1 << 20 };
// MariaDB makes plain comments of the versioned ones that it skips, so all others count, and so does /*M! ... */.
enum { VERSION_OF_MARIADB = INT_MAX };

// In UTF-8, or another character set in which a byte below 128 is always that character.
struct statement {
    const char *text;
    size_t length;
    uint64_t sql_mode;
    int server_version;
};

enum token_kind { TOKEN_END, TOKEN_WORD, TOKEN_QUOTED, TOKEN_SIGN };

struct token {
    enum token_kind kind;
    const char *at; // with its quotes
    size_t length;
};

struct lexer {
    const struct statement *statement;
    const char *at;
    const char *end;
    bool in_versioned_comment;
    struct token token;
    struct token before;
};

// A lexer that stands at the statement's first token.
struct lexer lexer_begin(const struct statement *statement);
// False at the end.
bool lexer_advance(struct lexer *lexer);
struct token lexer_peek(struct lexer lexer);

// `choices` are words or signs, each with a blank behind it. A quoted token is none of them.
bool token_is(struct token token, const char *choices);
bool token_is_name(struct token token);
// Whether the token, with or without quotes, is that name. The case of ASCII letters does not count.
bool token_spells(struct token token, const char *name);
struct token token_unquoted(struct token token);
// Adds the name without its quotes, and a zero.
void token_add_name(struct token token, struct text *names);

#endif
