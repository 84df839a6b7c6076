// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

#include "digest.h"

#include "computed_rows.h"
#include "shown_table.h"
#include "sql/statement.h"

#include <stdio.h>
#include <string.h>

enum { SERVER_IS_MARIADB = 1 << 30 };

static const char *const kind_names[] = {[OBJECT_TABLE] = "table",     [OBJECT_VIEW] = "view",   [OBJECT_TRIGGER] = "trigger",
                                         [OBJECT_ROUTINE] = "routine", [OBJECT_EVENT] = "event", [OBJECT_DATABASE] = "database",
                                         [OBJECT_ACCOUNT] = "account"};

bool digest_needs_before(const struct ddl_text *ddl) { return touched_table_is_altered(&ddl->statement); }

void digest_read_before(const struct server_reader *reader, const struct ddl_text *ddl, struct text *before) {
    struct text names = {0};
    struct object table = {touched_objects(ddl, &names), NULL, NULL};
    if (digest_needs_before(ddl) && names_next(&names, &table.database, &table.name) &&
        definition_show_table(reader, table, before) != OBJECT_IS_PRESENT) {
        text_free(before);
    }
    text_free(&names);
}

bool digest_needs_server(const struct ddl_text *ddl) {
    struct text names = {0};
    touched_objects(ddl, &names);
    const bool needs = names.length > 0;
    text_free(&names);
    return needs;
}

// A text that was cut off may end within a character.
static void end_at_character(char *text, size_t size) {
    size_t length = strlen(text);
    while (length == size - 1 && length > 0 && text[length - 1] & 0x80) {
        text[--length] = 0;
        size--;
    }
}

// Status shows these words, so they end before any string or number, which may be a password or a customer's data.
void digest_copy_words(const struct statement *statement, char words[OUTCOME_WORDS_BYTES]) {
    struct text text = {0};
    struct lexer lexer = lexer_begin(statement);
    do {
        if (lexer.token.kind == TOKEN_QUOTED && *lexer.token.at != '`') {
            break;
        }
        const bool has_gap = text.length > 0 && lexer.before.at + lexer.before.length != lexer.token.at;
        text_format(&text, "%s%.*s", has_gap ? " " : "", (int)lexer.token.length, lexer.token.at);
    } while (text.length < OUTCOME_WORDS_BYTES && !token_is(lexer.token, "IDENTIFIED PASSWORD OPTIONS VALUES VALUE WHERE SET ") &&
             lexer_advance(&lexer));
    snprintf(words, OUTCOME_WORDS_BYTES, "%s%s", text.at && !text.failed ? text.at : "", lexer.token.kind == TOKEN_END ? "" : " ...");
    end_at_character(words, OUTCOME_WORDS_BYTES);
    text_free(&text);
}

static void add_object(struct outcome *outcome, struct object object, struct definition definition) {
    char label[OUTCOME_LABEL_BYTES];
    const char *between = object.kind == OBJECT_DATABASE ? "" : object.kind == OBJECT_ACCOUNT ? "@" : ".";
    snprintf(label, sizeof label, "%s %s%s%s", kind_names[object.kind], object.database, between, object.name);
    end_at_character(label, sizeof label);
    outcome_add_object(outcome, label, definition);
}

static bool is_read(const struct text *shown) { return shown && shown->length > 0 && !shown->failed; }

static bool has_local_rows(const struct server_reader *reader, struct object table, const struct text *shown) {
    return (shown_table_has_option(shown->at, " ENGINE=") && !shown_table_has_option(shown->at, " ENGINE=InnoDB")) ||
           (reader->is_local && reader->is_local(reader->context, table.database, table.name));
}

// The log tables of database mysql are each server's own, and a dump may drop and create them.
struct table_sum digest_sum_tables(const struct server_reader *reader, const struct text *names) {
    struct table_sum sum = {.is_read = reader->session && !names->failed};
    struct text shown = {0};
    for (struct object table = {OBJECT_TABLE, NULL, NULL}; sum.is_read && names_next(names, &table.database, &table.name);) {
        text_clear(&shown);
        const enum presence presence = definition_show_table(reader, table, &shown);
        const bool is_local = presence == OBJECT_IS_PRESENT && has_local_rows(reader, table, &shown);
        sum.is_read = presence != OBJECT_IS_UNREAD;
        sum.shared = 31 * sum.shared + (presence == OBJECT_IS_PRESENT && !is_local ? shown_table_hash(shown.at, reader->is_mariadb) : 0);
        sum.local += is_local && strcmp(table.database, "mysql") != 0;
    }
    text_free(&shown);
    return sum;
}

// The first table that exists is the statement's own, perhaps by its new name. A sequence or a system table has local rows.
static void judge_first_table(const struct server_reader *reader, const struct ddl_text *ddl, struct ddl_result result, struct object table,
                              const struct text *shown, struct outcome *outcome) {
    if (has_local_rows(reader, table, shown)) {
        const bool was_local = digest_needs_before(ddl) ? is_read(result.before) && has_local_rows(reader, table, result.before)
                                                        : statement_has(&ddl->statement, "INDEX ") &&
                                                              !statement_has_pair(&ddl->statement, "CREATE REPLACE ", "TABLE ");
        outcome->flags |= was_local && strcmp(table.database, "mysql") != 0 ? OUTCOME_OF_LOCAL_TABLES : 0;
    } else if (result.error == 0 && is_read(result.before) && strcmp(table.database, "mysql") != 0 &&
               !shown_table_has_option(shown->at, " SEQUENCE=1")) {
        outcome->rows = computed_rows_read(reader, &ddl->statement, table, result.before->at, shown->at);
    }
}

static void add_objects(const struct server_reader *reader, const struct ddl_text *ddl, struct ddl_result result, struct outcome *outcome) {
    struct text names = {0};
    struct text shown = {0};
    bool has_table = false;
    for (struct object object = {touched_objects(ddl, &names), NULL, NULL}; names_next(&names, &object.database, &object.name);) {
        text_clear(&shown);
        struct definition definition = reader->session ? definition_read(reader, ddl, object, &shown) : (struct definition){0};
        // The scheduler of one node may have run and dropped the event already.
        if (object.kind == OBJECT_EVENT && definition.presence == OBJECT_IS_ABSENT && result.error == 0 &&
            !statement_begins_with(&ddl->statement, "DROP ")) {
            definition.presence = OBJECT_IS_UNREAD;
        }
        add_object(outcome, object, definition);
        if (!has_table && definition.presence == OBJECT_IS_PRESENT && is_read(&shown)) {
            judge_first_table(reader, ddl, result, object, &shown, outcome);
        }
        has_table |= definition.presence != OBJECT_IS_ABSENT;
    }
    if (names.failed) {
        outcome_add_object(outcome, "its objects", (struct definition){OBJECT_IS_UNREAD, 0});
    }
    text_free(&names);
    text_free(&shown);
}

void digest_add_outcome(const struct server_reader *reader, const struct ddl_text *ddl, struct ddl_result result, struct text *bytes) {
    const struct statement *statement = &ddl->statement;
    struct outcome outcome = {.error = result.error, .server = reader->version | (reader->is_mariadb ? SERVER_IS_MARIADB : 0)};
    if (result.ignores_error || statement_is_maintenance(statement)) {
        outcome.flags |= OUTCOME_IGNORES_ERROR;
    }
    if (!statement_begins_with(statement, "CREATE ALTER DROP RENAME TRUNCATE GRANT REVOKE SET INSTALL UNINSTALL ")) {
        outcome.flags |= OUTCOME_OF_WRITE;
    }
    digest_copy_words(statement, outcome.words);
    add_objects(reader, ddl, result, &outcome);
    outcome_encode(&outcome, bytes);
}
