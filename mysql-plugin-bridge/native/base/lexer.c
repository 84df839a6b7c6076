// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

#include "lexer.h"

#include <string.h>
#include <strings.h>

enum { VERSION_DIGITS = 5 };

static bool is_digit(char c) { return c >= '0' && c <= '9'; }

static bool is_of_word(char c) { return is_digit(c) || ((c | 0x20) >= 'a' && (c | 0x20) <= 'z') || c == '_' || c == '$' || c & 0x80; }

static bool follows(const struct lexer *lexer, const char *text) {
    return (size_t)(lexer->end - lexer->at) >= strlen(text) && memcmp(lexer->at, text, strlen(text)) == 0;
}

static void skip_beyond(struct lexer *lexer, const char *text) {
    const char *found = memmem(lexer->at, (size_t)(lexer->end - lexer->at), text, strlen(text));
    lexer->at = found ? found + strlen(text) : lexer->end;
}

// Behind its "/*". What is in /*!50100 ... */ counts from that version of the server on.
static void enter_comment(struct lexer *lexer) {
    if (lexer->statement->server_version == VERSION_OF_MARIADB && (follows(lexer, "!") || follows(lexer, "M!"))) {
        skip_beyond(lexer, "!");
        size_t digits = 0;
        while (digits <= VERSION_DIGITS && lexer->at + digits < lexer->end && is_digit(lexer->at[digits])) {
            digits++;
        }
        lexer->at += digits >= VERSION_DIGITS ? digits : 0;
        lexer->in_versioned_comment = true;
        return;
    }
    if (follows(lexer, "!")) {
        lexer->at++;
        int version = 0;
        int digits = 0;
        while (digits < VERSION_DIGITS && lexer->at + digits < lexer->end && is_digit(lexer->at[digits])) {
            version = version * 10 + lexer->at[digits++] - '0';
        }
        if (digits < VERSION_DIGITS || version <= lexer->statement->server_version) {
            lexer->at += digits == VERSION_DIGITS ? digits : 0;
            lexer->in_versioned_comment = true;
            return;
        }
    }
    skip_beyond(lexer, "*/");
}

static void skip_blanks(struct lexer *lexer) {
    while (lexer->at < lexer->end) {
        if ((unsigned char)*lexer->at <= ' ') {
            lexer->at++;
        } else if (*lexer->at == '#' || (follows(lexer, "--") && (lexer->at + 2 == lexer->end || (unsigned char)lexer->at[2] <= ' '))) {
            skip_beyond(lexer, "\n");
        } else if (follows(lexer, "/*")) {
            lexer->at += 2;
            enter_comment(lexer);
        } else if (lexer->in_versioned_comment && follows(lexer, "*/")) {
            lexer->at += 2;
            lexer->in_versioned_comment = false;
        } else {
            return;
        }
    }
}

static void skip_quoted(struct lexer *lexer) {
    const char quote = *lexer->at++;
    const uint64_t mode = lexer->statement->sql_mode;
    const bool escapes = !(mode & MODE_NO_BACKSLASH_ESCAPES) && (quote == '\'' || (quote == '"' && !(mode & MODE_ANSI_QUOTES)));
    while (lexer->at < lexer->end) {
        const char c = *lexer->at++;
        if (lexer->at < lexer->end && (c == quote ? *lexer->at == quote : c == '\\' && escapes)) {
            lexer->at++;
        } else if (c == quote) {
            return;
        }
    }
}

bool lexer_advance(struct lexer *lexer) {
    skip_blanks(lexer);
    struct token token = {TOKEN_SIGN, lexer->at, 0};
    if (lexer->at == lexer->end) {
        token.kind = TOKEN_END;
    } else if (*lexer->at == '`' || *lexer->at == '"' || *lexer->at == '\'') {
        token.kind = TOKEN_QUOTED;
        skip_quoted(lexer);
    } else if (is_of_word(*lexer->at)) {
        token.kind = TOKEN_WORD;
        while (lexer->at < lexer->end && is_of_word(*lexer->at)) {
            lexer->at++;
        }
    } else {
        lexer->at++;
    }
    token.length = (size_t)(lexer->at - token.at);
    lexer->before = lexer->token;
    lexer->token = token;
    return token.kind != TOKEN_END;
}

struct lexer lexer_begin(const struct statement *statement) {
    struct lexer lexer = {.statement = statement, .at = statement->text, .end = statement->text + statement->length};
    lexer_advance(&lexer);
    return lexer;
}

struct token lexer_peek(struct lexer lexer) {
    lexer_advance(&lexer);
    return lexer.token;
}

bool token_is(struct token token, const char *choices) {
    if (token.kind != TOKEN_WORD && token.kind != TOKEN_SIGN) {
        return false;
    }
    for (const char *at = choices; *at; at = strchr(at, ' ') + 1) {
        if ((*at | 0x20) == (*token.at | 0x20) && strcspn(at, " ") == token.length && strncasecmp(at, token.at, token.length) == 0) {
            return true;
        }
    }
    return false;
}

struct token token_unquoted(struct token token) {
    return token.kind == TOKEN_QUOTED && token.length > 2 ? (struct token){TOKEN_WORD, token.at + 1, token.length - 2} : token;
}

bool token_is_name(struct token token) { return token.kind == TOKEN_WORD || (token.kind == TOKEN_QUOTED && *token.at != '\''); }

bool token_spells(struct token token, const char *name) {
    const struct token bare = token_unquoted(token);
    size_t i = 0;
    for (; i < bare.length && *name && strncasecmp(bare.at + i, name, 1) == 0; name++) {
        i += token.kind == TOKEN_QUOTED && bare.at[i] == *token.at ? 2 : 1;
    }
    return bare.kind == TOKEN_WORD && i == bare.length && !*name;
}

void token_add_name(struct token token, struct text *names) {
    const struct token name = token_unquoted(token);
    for (size_t i = 0; i < name.length && name.at[i]; i++) {
        text_add(names, name.at + i, 1);
        i += token.kind == TOKEN_QUOTED && name.at[i] == *token.at;
    }
    text_add(names, "", 1);
}
