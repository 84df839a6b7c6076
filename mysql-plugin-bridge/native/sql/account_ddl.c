// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

#include "account_ddl.h"

#include "editing.h"
#include "statement.h"

#include <string.h>

static bool alters_user(const struct statement *statement) {
    return statement_begins_with(statement, "ALTER ") && statement_is_about(statement, "USER ");
}

bool account_ddl_empties_password(const struct statement *statement) {
    for (struct lexer lexer = lexer_begin(statement); alters_user(statement) && lexer_advance(&lexer);) {
        if (token_is(lexer.before, "BY AS X ") && lexer.token.kind == TOKEN_QUOTED && lexer.token.length == 2) {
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

#define CERTIFICATE_PARTS "SUBJECT ISSUER CIPHER "

// To the first part behind REQUIRE. False: there is none.
static bool advance_to_certificate(struct lexer *lexer) {
    while (lexer_advance(lexer) && !(token_is(lexer->before, "REQUIRE ") && token_is(lexer->token, CERTIFICATE_PARTS))) {
    }
    return lexer->token.kind != TOKEN_END;
}

// The lexer stands at the first part. Adds that part as the server logs it, and as it should. The server ends a name at its first zero.
static void add_certificate_part(struct lexer lexer, const char *part, struct text *as_logged, struct text *escaped) {
    for (; token_is(lexer.token, CERTIFICATE_PARTS "AND ") || token_is(lexer.before, CERTIFICATE_PARTS); lexer_advance(&lexer)) {
        if (token_is(lexer.before, part)) {
            struct text name = {0};
            edit_add_value(lexer.token, lexer.statement->sql_mode, &name);
            const char *value = name.failed ? "" : name.at;
            text_format(as_logged, " %s'%s'", part, value);
            text_format(escaped, " %s", part);
            edit_add_string(value, strlen(value), lexer.statement->sql_mode, escaped);
            escaped->failed |= name.failed;
            text_free(&name);
        }
    }
}

bool account_ddl_add_with_escaped_names(const struct statement *logged, const struct statement *sent, struct text *to) {
    struct lexer in_log = lexer_begin(logged);
    struct lexer in_sent = lexer_begin(sent);
    if (!advance_to_certificate(&in_log)) {
        return true;
    }
    struct text as_logged = {0};
    struct text escaped = {0};
    advance_to_certificate(&in_sent);
    add_certificate_part(in_sent, "SUBJECT ", &as_logged, &escaped);
    add_certificate_part(in_sent, "ISSUER ", &as_logged, &escaped);
    add_certificate_part(in_sent, "CIPHER ", &as_logged, &escaped);
    const char *begin = token_end(in_log.before);
    const bool is_found = !as_logged.failed && !escaped.failed && as_logged.length > 0 &&
                          as_logged.length <= (size_t)(in_log.end - begin) && memcmp(begin, as_logged.at, as_logged.length) == 0;
    if (is_found && escaped.length != as_logged.length) {
        struct edit edit = {logged, to, 0};
        text_add(edit_replace(&edit, begin, begin + as_logged.length), escaped.at, escaped.length);
        edit_finish(&edit);
    }
    text_free(&as_logged);
    text_free(&escaped);
    return is_found;
}

// Where the privileges of a GRANT end; NULL if they name no column.
static const char *end_of_column_privileges(const struct statement *statement, bool needs_columns) {
    struct lexer lexer = lexer_begin(statement);
    while (lexer_advance(&lexer) && !token_is(lexer.token, "ON ")) {
        needs_columns &= !token_is(lexer.token, "( ");
    }
    return lexer.token.kind == TOKEN_END || needs_columns ? NULL : token_end(lexer.before);
}

void account_ddl_add_with_column_privileges(const struct statement *logged, const struct statement *sent, struct text *to) {
    const char *end_in_sent = statement_begins_with(sent, "GRANT ") ? end_of_column_privileges(sent, true) : NULL;
    const char *end_in_log = end_in_sent ? end_of_column_privileges(logged, false) : NULL;
    if (end_in_log) {
        struct edit edit = {logged, to, 0};
        edit_add_tokens(lexer_begin(sent), end_in_sent, edit_replace(&edit, logged->text, end_in_log));
        edit_finish(&edit);
    }
}
