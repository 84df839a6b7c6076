// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

#include "editing.h"

#include <string.h>

struct text *edit_replace(struct edit *edit, const char *begin, const char *end) {
    const char *rest = edit->original->text + edit->done;
    text_add(edit->to, rest, (size_t)(begin - rest));
    edit->done = (size_t)(end - edit->original->text);
    return edit->to;
}

void edit_finish(struct edit *edit) {
    if (edit->done > 0) {
        text_add(edit->to, edit->original->text + edit->done, edit->original->length - edit->done);
    }
}

void edit_add_tokens(struct lexer lexer, const char *end, struct text *to) {
    for (const char *behind = lexer.token.at; lexer.token.kind != TOKEN_END && lexer.token.at < end; lexer_advance(&lexer)) {
        text_add(to, " ", lexer.token.at == behind ? 0 : 1);
        text_add(to, lexer.token.at, lexer.token.length);
        behind = token_end(lexer.token);
    }
}

void edit_add_string(const char *bytes, size_t length, uint64_t sql_mode, struct text *to) {
    text_add(to, "'", 1);
    for (size_t i = 0; i < length; i++) {
        if (bytes[i] == '\'' || (bytes[i] == '\\' && !(sql_mode & MODE_NO_BACKSLASH_ESCAPES))) {
            text_add(to, bytes + i, 1);
        }
        text_add(to, bytes + i, 1);
    }
    text_add(to, "'", 1);
}

// The patterns of LIKE keep their backslash.
static void add_escaped(char letter, struct text *to) {
    static const char letters[] = "0bnrtZ";
    static const char meanings[] = "\0\b\n\r\t\032";
    const char *known = letter ? strchr(letters, letter) : NULL;
    if (letter == '%' || letter == '_') {
        text_add(to, "\\", 1);
    }
    text_add(to, known ? &meanings[known - letters] : &letter, 1);
}

void edit_add_value(struct token string, uint64_t sql_mode, struct text *to) {
    text_add(to, "", 0);
    for (size_t i = 1; i + 1 < string.length; i++) {
        if (string.at[i] == '\\' && !(sql_mode & MODE_NO_BACKSLASH_ESCAPES)) {
            add_escaped(string.at[++i], to);
        } else {
            text_add(to, string.at + i, 1);
            i += string.at[i] == *string.at;
        }
    }
}

void lexer_pass_parentheses(struct lexer *lexer) {
    for (int depth = 1; depth > 0 && lexer_advance(lexer);) {
        depth += token_is(lexer->token, "( ") - token_is(lexer->token, ") ");
    }
}
