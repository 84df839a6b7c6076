// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

#include "table_from_query.h"

#include "base/provider.h"
#include "mariadb/server_classes.h"
#include "own_kill.h"
#include "server.h"
#include "sql/statement.h"
#include "sql/table_ddl.h"
#include "strict.h"
#include "table_facts.h"
#include "target.h"

#include <stdio.h>
#include <string.h>

enum { SERVICE_KEY_EXCLUSIVE = 3, OPTIONS_WORDS = 256 };

// Events of the binary log have these numbers. Under the first ones, from POSTGRESQL to ANSI, the server prints only a part of a
// definition. Under the others it would not read its own strings as it has meant them.
#define MISPRINTING_MODES ((1ULL << 19) - (1ULL << 8) + MODE_NO_BACKSLASH_ESCAPES + (1ULL << 32))

static struct {
    int (*create)(void *result, void *values, void *query);
    void (*end_isolation)(void *session);
    int (*add_keys)(void *session, const wsrep_key_t *keys, int count, int kind);
    void *(*engine_of_type)(void *session, int type);
} server;

static struct provider *_Atomic served;

static _Thread_local struct creation {
    struct text drop; // the statement that has its place in the order, until the old table is gone
    bool is_created;
    uint64_t own_mode;
    char database[NAME_BYTES];
    char name[NAME_BYTES];
} *current;

static uint64_t *sql_mode_of(void *session) { return mariadb.session_value(mariadb_variable("sql_mode"), session, NULL); }

// The server sends the session's text. Of the options of a new table it wants only the engine, whose place among them is not known.
static bool isolate(void *session, struct object_name table, const struct text *statement) {
    void *options[OPTIONS_WORDS];
    for (size_t i = 0; i < OPTIONS_WORDS; i++) {
        options[i] = server.engine_of_type(session, ENGINE_INNODB);
    }
    const struct server_string own = *mariadb.text(session);
    mariadb_set_text(session, (struct server_string){statement->at, statement->length});
    const bool is_isolated = mariadb.isolate(session, table.database, table.name, NULL, NULL, NULL, options) == 0;
    mariadb_set_text(session, own);
    return is_isolated;
}

// The server has accepted the query, and is about to drop the old table for good, even if the statement then fails. So all nodes do.
static bool begin_drop(const struct provider *p, void *session, const struct statement *statement, struct text *drop) {
    struct target target;
    if (!target_read(session, statement, &target)) {
        return false;
    }
    const struct object_name old = {target.database, target.name};
    const int engine = table_facts_read_engine(old);
    if (engine == ENGINE_NONE || engine == ENGINE_OF_VIEW) {
        return true;
    }
    if (mariadb.options(session, OPTION_TABLE_LOCK)) { // nobody could complete the new table, or apply its rows anew
        return strict_allows_write(p, session, "under LOCK TABLES the nodes could get different tables. Run UNLOCK TABLES first");
    }
    struct lexer lexer = lexer_begin(statement);
    while (lexer_advance(&lexer) && !token_is(lexer.before, "TABLE ")) {
    }
    text_format(drop, "DROP TABLE %.*s", (int)lexer.token.length, lexer.token.at);
    if (lexer_advance(&lexer) && token_is(lexer.token, ". ") && lexer_advance(&lexer)) {
        text_format(drop, ".%.*s", (int)lexer.token.length, lexer.token.at);
    }
    return !drop->failed && isolate(session, old, drop);
}

void table_from_query_note_drop(void *session) {
    if (current && current->drop.length > 0) {
        mariadb_log_at_once(session, (struct server_string){current->drop.at, current->drop.length});
        text_free(&current->drop);
        server.end_isolation(session);
    }
}

void table_from_query_note_creation(void *session, struct object_name table) {
    if (current && !current->is_created) {
        snprintf(current->database, NAME_BYTES, "%s", table.database);
        snprintf(current->name, NAME_BYTES, "%s", table.name);
        current->is_created = true;
        current->own_mode = *sql_mode_of(session);
        *sql_mode_of(session) &= ~MISPRINTING_MODES;
    }
}

// The server adds this key only for a table without partitions, and sends no transaction that has no key.
static bool add_key_of_partitions(void *session, struct object_name table) {
    const struct table_facts facts = table_facts_of(table);
    const wsrep_buf_t parts[] = {{table.database, strlen(table.database)}, {table.name, strlen(table.name)}};
    return facts.engine != ENGINE_INNODB || !facts.is_partitioned ||
           server.add_keys(session, &(wsrep_key_t){parts, 2}, 1, SERVICE_KEY_EXCLUSIVE) == 0;
}

static int create(void *result, void *values, void *query) {
    const struct provider *p = served;
    void *session = mariadb.session();
    if (!p || !mariadb.is_local(session) || !mariadb.replicates(session)) {
        return server.create(result, values, query);
    }
    struct statement statement = mariadb_statement(session);
    statement.sql_mode = *sql_mode_of(session);
    const struct table_ddl ddl = table_ddl_read(&statement);
    struct creation creation = {0};
    if (ddl.creates && ddl.replaces && !mariadb.is_replica(session) && !begin_drop(p, session, &statement, &creation.drop)) {
        text_free(&creation.drop);
        own_kill(session, KILL_QUERY, 0, NULL);
        return 1;
    }
    struct creation *outer = current;
    current = ddl.creates ? &creation : NULL; // a temporary table is the session's own business
    int error = server.create(result, values, query);
    current = outer;
    text_free(&creation.drop); // if the drop has failed, the server ends its place in the order with the statement's error
    if (creation.is_created) {
        *sql_mode_of(session) = creation.own_mode;
    }
    if (!error && creation.is_created && !add_key_of_partitions(session, (struct object_name){creation.database, creation.name})) {
        own_kill(session, KILL_QUERY, 0, NULL);
        error = 1;
    }
    return error;
}

bool table_from_query_install(void) {
    return symbol_bind(&server.end_isolation, SYMBOL_WSREP_TO_ISOLATION_END) &&
           symbol_bind(&server.add_keys, SYMBOL_WSREP_THD_APPEND_KEY) &&
           symbol_bind(&server.engine_of_type, SYMBOL_HA_RESOLVE_BY_LEGACY_TYPE) &&
           server_class_replace("select_create", SYMBOL_SELECT_CREATE_PREPARE, &server.create, (void *)create);
}

void table_from_query_serve(struct provider *p) { served = p; }
