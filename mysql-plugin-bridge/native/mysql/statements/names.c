// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

#include "names.h"

#include "mysql/server/errand.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

struct statement names_readable(struct bytes text, const CHARSET *charset, uint64_t sql_mode, struct text *converted) {
    struct statement statement = {(const char *)text.at, text.length, sql_mode, server.version};
    bool is_ascii = true;
    for (size_t i = 0; i < text.length; i++) {
        is_ascii &= text.at[i] < 0x80;
    }
    if (is_ascii || !charset || charset->number == COLLATION_BINARY) { // whose names the server takes for UTF-8
        return statement;
    }
    const size_t room = 4 * text.length;
    char *utf8 = malloc(room);
    converted->failed |= !utf8;
    if (utf8) {
        unsigned errors = 0;
        const CHARSET *to = server.charset(COLLATION_UTF8MB4, 0);
        text_add(converted, utf8, server.convert(utf8, room, to, statement.text, text.length, charset, &errors));
        free(utf8);
    }
    if (!converted->failed) {
        statement.text = converted->at;
        statement.length = converted->length;
    }
    return statement;
}

static void on_database(void *name, const char *const *fields) { snprintf(name, NAME_BYTES, "%s", fields[0]); }

bool names_current_database(uint64_t thread_id, char database[NAME_BYTES]) {
    char id[24];
    snprintf(id, sizeof id, "%llu", (unsigned long long)thread_id);
    *database = 0;
    return errand_select(on_database, database, "SELECT processlist_db FROM performance_schema.threads WHERE processlist_id = "
                         "CAST(? AS UNSIGNED)", (const char *[]){id});
}

void names_fold(struct text *names) {
    if (*server.folds_names && !names->failed) {
        struct text folded = {0};
        for (size_t at = 0, length; at < names->length; at += length) {
            length = strlen(names->at + at) + 1;
            server.to_lower(names->at + at); // which may shorten it
            text_add(&folded, names->at + at, strlen(names->at + at) + 1);
        }
        text_free(names);
        *names = folded;
    }
}

static void add_row(void *names, const char *const *fields) { names_add(names, fields[0], fields[1]); }

// Both the turn and the commit ask. At the commit the dictionary still shows the trigger to other sessions.
static void add_table_of_dropped_trigger(const struct statement *statement, const char *database, struct text *names) {
    struct text triggers = {0};
    statement_add_objects(statement, database, &triggers);
    names_fold(&triggers);
    const char *its_database = NULL;
    const char *trigger = NULL;
    if (names_next(&triggers, &its_database, &trigger)) {
        const size_t before = names->length;
        if (!errand_select(add_row, names, "SELECT event_object_schema, event_object_table FROM information_schema.triggers "
                           "WHERE trigger_schema = ? AND trigger_name = ?", (const char *[]){its_database, trigger}) ||
            names->length == before) {
            names_add(names, its_database, "");
        }
    }
    names->failed |= triggers.failed;
    text_free(&triggers);
}

static void add_databases_of_objects(const struct statement *statement, const char *database, struct text *names) {
    struct text objects = {0};
    statement_add_objects(statement, database, &objects);
    for (const char *its_database = NULL, *object = NULL; names_next(&objects, &its_database, &object);) {
        names_add(names, its_database, "");
    }
    names->failed |= objects.failed;
    text_free(&objects);
}

// A database that is created meanwhile is created by DDL, and so conflicts anyway.
static void add_all_databases(struct text *names) {
    const bool is_answered = errand_select(add_row, names, "SELECT schema_name FROM information_schema.schemata", NULL);
    names->failed |= !is_answered;
}

void names_of_ddl(enum statement_kind kind, const struct statement *statement, const char *database, struct text *names) {
    switch (kind) {
    case STATEMENT_TABLE: statement_add_tables(statement, database, names); break;
    case STATEMENT_TRIGGER:
        if (statement_begins_with(statement, "DROP ")) {
            add_table_of_dropped_trigger(statement, database, names);
        } else {
            statement_add_trigger_table(statement, database, names);
        }
        break;
    case STATEMENT_DATABASE: statement_add_database(statement, database, names); break;
    case STATEMENT_VIEW:
    case STATEMENT_NEW_ROUTINE:
    case STATEMENT_ROUTINE: add_databases_of_objects(statement, database, names); break;
    case STATEMENT_ACCOUNT: names_add(names, "mysql", ""); break;
    case STATEMENT_MAINTENANCE:
    case STATEMENT_EVENT:
    case STATEMENT_TABLESPACE:
    case STATEMENT_LOADABLE_FUNCTION: break;
    default: add_all_databases(names);
    }
    names_fold(names);
}
