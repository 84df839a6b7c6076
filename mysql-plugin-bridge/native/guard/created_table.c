// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

#include "created_table.h"

#include "base/provider.h"
#include "guard.h"
#include "mariadb/query_event.h"
#include "mariadb/server_locks.h"
#include "printed_table.h"
#include "server.h"
#include "sql/statement.h"
#include "table_facts.h"

#include <stdio.h>
#include <string.h>

enum { ER_DUP_ENTRY = 1062, ER_NO_REFERENCED_ROW_2 = 1452, ER_DUP_ENTRY_WITH_KEY_NAME = 1586 };
enum rejection { REJECTED_NONE, REJECTED_BY_UNIQUE_KEY, REJECTED_BEFORE_STORING };

static _Thread_local char database[NAME_BYTES];
static _Thread_local char name[NAME_BYTES]; // empty: the statement creates no table
static _Thread_local enum rejection rejection;

// The catalog has the word NULL for that default, and NULL itself for none. A percent sign is doubled for catalog_read.
static const char ALTERATIONS[] =
    "SELECT GROUP_CONCAT('ALTER `', REPLACE(REPLACE(column_name, '`', '``'), '%%', '%%%%'), '` SET DEFAULT NULL') "
    "FROM information_schema.columns WHERE table_schema = %d AND table_name = %n AND is_nullable = 'YES' AND column_default IS NULL "
    "AND is_generated = 'NEVER'";

void created_table_note(struct object_name table) {
    snprintf(database, sizeof database, "%s", table.database);
    snprintf(name, sizeof name, "%s", table.name);
    rejection = REJECTED_NONE;
}

void created_table_log_for_replica(void *session) {
    if (*mariadb.has_no_binary_log && mariadb.is_replica(session) && mariadb.options(session, OPTION_WITHIN_SOURCES_TRANSACTION)) {
        const struct server_string *text = mariadb.text(session);
        if (mariadb.log_statement(session, LOGGED_AS_TEXT, text->at, text->length, true, false, false, 0) > 0) {
            mariadb.abort_transaction(session); // the other nodes could not apply its rows
        }
    }
}

void created_table_note_warning(int error, struct bytes message) {
    if (*name && (error == ER_DUP_ENTRY || error == ER_DUP_ENTRY_WITH_KEY_NAME || error == ER_NO_REFERENCED_ROW_2)) {
        const bool is_early = error == ER_NO_REFERENCED_ROW_2 || memmem(message.at, message.length, "PRIMARY", strlen("PRIMARY"));
        rejection = is_early || rejection == REJECTED_BEFORE_STORING ? REJECTED_BEFORE_STORING : REJECTED_BY_UNIQUE_KEY;
    }
}

static bool hides_duplicates(void *session) {
    const struct statement statement = mariadb_statement(session);
    return statement_has(&statement, "IGNORE ") &&
           strstr(mariadb_text_of(mariadb_variable("old_mode"), session, SCOPE_SESSION), "NO_DUP_KEY_WARNINGS_WITH_IGNORE");
}

// Under IGNORE, InnoDB of MariaDB 10.11.19 undoes the latest row that it has stored. That is the wrong one if the rejected row was not
// stored yet. Without a primary key, a unique key may take its place.
bool created_table_may_lack_rows(void *session, struct bytes events) {
    struct query_event definition;
    if (!*name || !printed_table_read(events, &definition)) {
        return false;
    }
    const bool has_primary_key = statement_has_pair(&definition.body, "PRIMARY ", "KEY ");
    return rejection == REJECTED_BEFORE_STORING || (rejection == REJECTED_BY_UNIQUE_KEY && !has_primary_key) || hides_duplicates(session);
}

bool created_table_may_lose_characters(struct bytes events) {
    return *name && printed_table_may_lose_characters(events, (struct object_name){database, name});
}

bool created_table_is_being_filled(void) { return *name && server_holds_any_table_lock(database, name); }

void created_table_complete(const struct guard_host *host) {
    if (!*name || server_holds_any_table_lock(database, name)) {
        return;
    }
    const struct object_name table = {database, name};
    struct text alterations = {0};
    bool is_complete = table_facts_read_engine(table) == ENGINE_INNODB && catalog_read(table, ALTERATIONS, &alterations);
    if (is_complete && alterations.length > 0) {
        struct text statement = {0};
        struct text error = {0};
        text_format(&statement, "ALTER TABLE %%t WAIT 2 %s", alterations.at);
        is_complete = !statement.failed && catalog_read(table, statement.at, &error);
        if (!is_complete) {
            provider_log(host->provider, WSREP_LOG_WARN, "A column of %s.%s has no default on this node, and the default NULL on the "
                         "others: %s", database, name, error.length > 0 ? error.at : "no memory");
        }
        text_free(&statement);
        text_free(&error);
    }
    text_free(&alterations);
    *name = 0;
    host->has_created_table(host->provider, is_complete);
}
