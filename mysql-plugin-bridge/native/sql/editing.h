// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

// Makes a statement of another one, by replacing some of its parts.
#ifndef CARILLON_EDITING_H
#define CARILLON_EDITING_H

#include "base/lexer.h"

struct edit {
    const struct statement *original;
    struct text *to; // it stays empty if nothing is replaced
    size_t done;     // so many bytes of the original are copied or replaced
};

// Leaves out the original from `begin` to `end`, and returns the text to which the caller adds the replacement. Go from left to right.
struct text *edit_replace(struct edit *edit, const char *begin, const char *end);
void edit_finish(struct edit *edit);

// Adds the tokens from the lexer's on that begin before `end`, without the comments between them.
void edit_add_tokens(struct lexer lexer, const char *end, struct text *to);
// Adds a string in quotes that has these bytes under that sql_mode.
void edit_add_string(const char *bytes, size_t length, uint64_t sql_mode, struct text *to);
// Adds the bytes that a string in quotes has under that sql_mode.
void edit_add_value(struct token string, uint64_t sql_mode, struct text *to);

static inline const char *token_end(struct token token) { return token.at + token.length; }
// From an opening parenthesis to its closing one.
void lexer_pass_parentheses(struct lexer *lexer);

#endif
