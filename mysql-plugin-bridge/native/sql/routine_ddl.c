// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

#include "routine_ddl.h"

#include "editing.h"
#include "statement.h"

#define CHARACTERISTICS "COMMENT LANGUAGE SQL JAVASCRIPT NOT DETERMINISTIC CONTAINS NO READS MODIFIES DATA SECURITY DEFINER INVOKER "

static struct lexer behind_parameters(const struct statement *statement) {
    const char *object = statement_object(statement).at;
    struct lexer lexer = lexer_begin(statement);
    while (lexer_advance(&lexer) && (lexer.token.at < object || !token_is(lexer.token, "( "))) {
    }
    lexer_pass_parentheses(&lexer);
    lexer_advance(&lexer);
    return lexer;
}

// From RETURNS to the parenthesis before the members. False: it returns no such type.
static bool advance_to_members(struct lexer *lexer) {
    return token_is(lexer->token, "RETURNS ") && token_is(lexer_peek(*lexer), "ENUM SET ") && lexer_advance(lexer) && lexer_advance(lexer);
}

// Of several comments the last one counts. Without any, this may find a comment in the body, which is the same in both texts.
static struct token find_comment(struct lexer lexer) {
    struct token comment = {.kind = TOKEN_END};
    while (lexer_advance(&lexer)) {
        if (token_is(lexer.before, "COMMENT ") && lexer.token.kind == TOKEN_QUOTED) {
            comment = lexer.token;
        } else if (comment.kind != TOKEN_END && !token_is(lexer.token, CHARACTERISTICS)) {
            break;
        }
    }
    return comment;
}

void routine_ddl_add_with_sent_strings(const struct statement *logged, const struct statement *sent, struct text *to) {
    struct edit edit = {logged, to, 0};
    struct lexer in_log = behind_parameters(logged);
    struct lexer in_sent = behind_parameters(sent);
    if (advance_to_members(&in_log) && advance_to_members(&in_sent)) {
        const char *begin = in_log.token.at;
        const struct lexer members = in_sent;
        lexer_pass_parentheses(&in_log);
        lexer_pass_parentheses(&in_sent);
        edit_add_tokens(members, token_end(in_sent.token), edit_replace(&edit, begin, token_end(in_log.token)));
    }
    const struct token logged_comment = find_comment(in_log);
    const struct token sent_comment = find_comment(in_sent);
    if (logged_comment.kind != TOKEN_END && sent_comment.length > 2) { // the server leaves an empty comment out
        text_add(edit_replace(&edit, logged_comment.at, token_end(logged_comment)), sent_comment.at, sent_comment.length);
    }
    edit_finish(&edit);
}
