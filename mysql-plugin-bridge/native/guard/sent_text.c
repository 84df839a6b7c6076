// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

#include "sent_text.h"

#include "catalog.h"
#include "client_statement.h"
#include "mariadb/charsets.h"
#include "server.h"
#include "sql/editing.h"
#include "sql/statement.h"

#include <string.h>

#define PROGRAMS "create_trigger create_procedure create_function create_package create_package_body "
#define LACKS_LETTER "the client's character set lacks a letter of a name that the other nodes need. Run SET NAMES utf8mb4"

// The server's text has names and comments in UTF-8, but its event names the client's character set.
static bool has_converted_letters(void *session, const struct statement *sent, const struct statement *typed) {
    const char *charset = mariadb_text_of(mariadb_variable("character_set_client"), session, SCOPE_SESSION);
    return statement_has_new_letters(sent, typed) && strncmp(charset, "utf8", strlen("utf8")) != 0;
}

// In a body the server leaves out the marks of executable comments, and puts no blank in their place.
static bool has_glued_words(const struct statement *typed) {
    for (struct lexer lexer = lexer_begin(typed); lexer_advance(&lexer);) {
        const char *gap = token_end(lexer.before);
        const size_t length = (size_t)(lexer.token.at - gap);
        if (lexer.before.kind == TOKEN_WORD && lexer.token.kind == TOKEN_WORD && strspn(gap, "/*M!0123456789") >= length &&
            strncmp(gap, "/**", strlen("/**")) != 0) {
            return true;
        }
    }
    return false;
}

// Where DEFINER stands, or would.
static struct lexer at_definer(const struct statement *statement) {
    struct lexer lexer = lexer_begin(statement);
    while (lexer_advance(&lexer) && token_is(lexer.token, "OR REPLACE ALGORITHM = UNDEFINED MERGE TEMPTABLE ")) {
    }
    return lexer;
}

static struct lexer behind_definer(struct lexer lexer) {
    while ((!token_is(lexer.token, "SQL AGGREGATE VIEW TRIGGER EVENT PROCEDURE FUNCTION PACKAGE ") || token_is(lexer.before, "= @ . ")) &&
           lexer_advance(&lexer)) {
    }
    return lexer;
}

// An applier has no account, so it needs the definer that the server has found. What ALTER VIEW leaves out stays as it is on all nodes.
static bool add_typed(const struct query_event *found, const struct statement *typed, bool alters_view, struct text *to) {
    const struct lexer place = at_definer(typed);
    const struct lexer rest = behind_definer(place);
    const struct lexer definer = at_definer(&found->body);
    const bool needs_definer = !alters_view || token_is(place.token, "DEFINER ");
    const size_t length = needs_definer ? (size_t)(behind_definer(definer).token.at - definer.token.at) : 0;
    edit_add_tokens(lexer_begin(typed), place.token.at, to);
    text_format(to, " ");
    const bool is_converted = charsets_add_from_utf8(definer.token.at, length, found->query.client_charset, to);
    text_format(to, "%s", rest.in_versioned_comment ? "/*! " : "");
    text_add(to, rest.token.at, (size_t)(rest.end - rest.token.at));
    return is_converted;
}

static bool is_temporary(void *session, const struct query_event *found, struct lexer at_name) {
    struct text names = {0};
    struct object_name table = {0};
    statement_add_name(at_name, found->query.database, &names);
    const bool is = !names_next(&names, &table.database, &table.name) || mariadb_has_temporary_table(session, table.database, table.name);
    text_free(&names);
    return is;
}

// The server decides for each pair of RENAME TABLE beforehand whether it is about a temporary table, which the other nodes lack.
static const char *add_lasting_pairs(void *session, const struct query_event *found, struct text *to) {
    struct lexer lexer = lexer_begin(&found->body);
    while (lexer_advance(&lexer) && token_is(lexer.token, "TABLE TABLES IF EXISTS ")) {
    }
    const char *first = lexer.token.at;
    struct text pairs = {0};
    bool has_temporary = false;
    bool may_fail = false;
    do {
        const struct lexer old = lexer;
        const bool stays_here = is_temporary(session, found, old);
        while (lexer_advance(&lexer) && !token_is(lexer.token, ", ; ")) {
            may_fail |= stays_here && token_is(lexer.before, "TO ") && is_temporary(session, found, lexer);
        }
        has_temporary |= stays_here;
        if (!stays_here) {
            text_format(&pairs, "%s", pairs.length ? ", " : " ");
            edit_add_tokens(old, lexer.token.at, &pairs);
        }
    } while (token_is(lexer.token, ", ") && lexer_advance(&lexer));
    const bool has_both = has_temporary && pairs.length > 0;
    if (has_both) {
        edit_add_tokens(lexer_begin(&found->body), first, to);
        text_add(to, pairs.at, pairs.length);
    } else if (has_temporary) {
        text_format(to, "DO 0");
    }
    to->failed |= pairs.failed;
    text_free(&pairs);
    return has_both && may_fail ? "the new name of a temporary table is that of another one. Rename those by ALTER TABLE ... RENAME" : NULL;
}

const char *sent_text_correct(void *session, const struct query_event *found, struct text *to) {
    const struct statement *sent = &found->body;
    struct statement typed = mariadb_statement(session);
    typed.sql_mode = sent->sql_mode;
    if (client_statement_only_prepares(session)) { // if wsrep_mode replicates its table as text, the server sends a write now, too
        text_format(to, "DO 0");
        return NULL;
    }
    if (mariadb_runs(session, "rename_table ")) {
        return mariadb.has_temporary_tables(session) ? add_lasting_pairs(session, found, to) : NULL;
    }
    const bool is_view = mariadb_runs(session, "create_view ");
    const bool alters_view = is_view && statement_begins_with(&typed, "ALTER ");
    const bool is_converted = has_converted_letters(session, sent, &typed);
    if (alters_view || (is_view && statement_has_pair(&typed, "VIEW ", "IF ")) ||
        (mariadb_runs(session, PROGRAMS) && has_glued_words(&typed)) ||
        (is_converted && mariadb_runs(session, PROGRAMS "create_view create_event alter_event "))) {
        return add_typed(found, &typed, alters_view, to) ? NULL : LACKS_LETTER;
    }
    return !is_converted || charsets_add_from_utf8(sent->text, sent->length, found->query.client_charset, to) ? NULL : LACKS_LETTER;
}
