// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

#include "hidden_calls.h"

#include "catalog.h"
#include "mariadb/server_locks.h"
#include "server.h"
#include "sql/statement.h"
#include "sql/varying.h"

#include <string.h>

enum { DEPTH_MAX = 16 };

#define ALL_OF(texts) "SELECT GROUP_CONCAT(text SEPARATOR '\n;') FROM (" texts ") texts"
#define OF_TABLE " WHERE table_schema = %d AND table_name = %n"
#define TRIGGERS_OR_VIEW                                                                                                                   \
    "SELECT action_statement AS text FROM information_schema.triggers WHERE event_object_schema = %d AND event_object_table = %n "         \
    "UNION ALL SELECT view_definition FROM information_schema.views" OF_TABLE
#define DEFAULTS " UNION ALL SELECT column_default FROM information_schema.columns" OF_TABLE
#define ROUTINE "SELECT CONVERT(body USING utf8mb4) AS text FROM mysql.proc WHERE db = %d AND name = %n"

struct search {
    struct text begun; // the objects whose texts it has asked for, as names_add has them
    bool (*finds)(const struct statement *behind, const char *database);
    bool may_take_defaults;
    int depth;
};

static bool text_reaches(struct search *search, const struct statement *statement, const char *database);

static bool is_begun(const struct search *search, struct object_name object) {
    for (const char *database = NULL, *name = NULL; names_next(&search->begun, &database, &name);) {
        if (strcmp(database, object.database) == 0 && strcmp(name, object.name) == 0) {
            return true;
        }
    }
    return false;
}

// NOLINTNEXTLINE(misc-no-recursion): DEPTH_MAX bounds it
static bool object_reaches(struct search *search, struct object_name object, const char *query) {
    if (is_begun(search, object)) {
        return false;
    }
    names_add(&search->begun, object.database, object.name);
    struct text texts = {0};
    bool reaches = ++search->depth > DEPTH_MAX || !catalog_read(object, query, &texts);
    if (!reaches && texts.length > 0) {
        const struct statement behind = {texts.at, texts.length, 0, VERSION_OF_MARIADB};
        reaches = search->finds(&behind, object.database) || text_reaches(search, &behind, object.database);
    }
    search->depth--;
    text_free(&texts);
    return reaches;
}

// The session has a metadata lock on each table and view that the statement can reach, which tells their names from all others.
// NOLINTNEXTLINE(misc-no-recursion): as above
static bool text_reaches(struct search *search, const struct statement *statement, const char *database) {
    search->may_take_defaults |= statement_has(statement, "INSERT REPLACE DEFAULT ");
    bool reaches = false;
    struct text names = {0};
    for (struct lexer lexer = lexer_begin(statement); !reaches && lexer_advance(&lexer);) {
        if (!token_is_name(lexer.token) || token_is(lexer.before, ". ")) {
            continue;
        }
        text_clear(&names);
        statement_add_name(lexer, database, &names);
        struct object_name object = {0};
        struct lexer last = lexer;
        while (token_is(lexer_peek(last), ". ") && lexer_advance(&last)) {
            lexer_advance(&last);
        }
        if (!names_next(&names, &object.database, &object.name)) {
            reaches = names.failed;
        } else if (server_holds_any_table_lock(object.database, object.name)) {
            const char *query = search->may_take_defaults ? ALL_OF(TRIGGERS_OR_VIEW DEFAULTS) : ALL_OF(TRIGGERS_OR_VIEW);
            reaches = object_reaches(search, object, query);
        } else if (token_is(lexer.before, "CALL ") || (token_is(lexer_peek(last), "( ") && !token_is(lexer.token, "VALUES IN "))) {
            reaches = object_reaches(search, object, ALL_OF(ROUTINE));
        }
    }
    text_free(&names);
    return reaches;
}

static bool search_behind(const struct statement *statement, const char *database, struct search search) {
    const bool reaches = text_reaches(&search, statement, database);
    text_free(&search.begun);
    return reaches;
}

static bool varies(const struct statement *behind, const char *database) {
    (void)database;
    return varying_find(behind).kind != TOKEN_END;
}

bool hidden_calls_vary(const struct statement *statement, const char *database) {
    return search_behind(statement, database, (struct search){.finds = varies});
}

static bool names_temporary_table(const struct statement *behind, const char *database) {
    struct text names = {0};
    for (struct lexer lexer = lexer_begin(behind); lexer_advance(&lexer);) {
        if (token_is_name(lexer.token) && token_is(lexer.before, "FROM JOIN INTO UPDATE , ")) {
            statement_add_name(lexer, database, &names);
        }
    }
    bool names_one = false;
    for (struct object_name table = {0}; !names_one && names_next(&names, &table.database, &table.name);) {
        names_one = mariadb_has_temporary_table(mariadb.session(), table.database, table.name);
    }
    text_free(&names);
    return names_one;
}

bool hidden_calls_use_temporary_table(const struct statement *statement, const char *database) {
    return mariadb.has_temporary_tables(mariadb.session()) &&
           search_behind(statement, database, (struct search){.finds = names_temporary_table});
}
