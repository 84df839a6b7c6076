// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

// What a node changes on its server alone before and after a clone: read-only schemas, events, and the accounts of donations.
#include "mysql/node/voucher.h"
#include "snapshot.h"

#include <errno.h>
#include <stdio.h>

#define NAME(value) "'`', REPLACE(" value ", '`', '``'), '`'"

// An event as it was last created or altered. If a client has enabled it on another node since, it is that node's.
#define EVENT_AS_ALTERED "CONCAT(HEX(event_schema), '.', HEX(event_name), '.', UNIX_TIMESTAMP(last_altered))"
#define EVENT_RUNS_ELSEWHERE "status NOT IN ('ENABLED', 'DISABLED')" // the word for that differs between 8.0 and 8.4
// Gives two statements. Without the first one last_altered would change, and without the definer the plugin would become that.
#define SELECT_ALTER_EVENT                                                                                                                 \
    "SELECT CONCAT('SET timestamp = ', UNIX_TIMESTAMP(last_altered)), CONCAT('ALTER DEFINER = ', "                                         \
    NAME("LEFT(definer, CHAR_LENGTH(definer) - LOCATE('@', REVERSE(definer)))") ", '@', " NAME("SUBSTRING_INDEX(definer, '@', -1)")        \
    ", ' EVENT ', " NAME("event_schema") ", '.', " NAME("event_name") ", ' %s') FROM information_schema.events "

// MySQL 9.7 has MD5() only with a component.
static const char *event_version(void) {
    return server.version < 90000 ? "MD5(" EVENT_AS_ALTERED ")" : "LEFT(SHA2(" EVENT_AS_ALTERED ", 256), 32)";
}

// Each field of a row is a statement, and is kept with its zero.
static void on_statements(void *context, const char *const *fields) {
    for (size_t i = 0; i < SQL_FIELDS_MAX && *fields[i]; i++) {
        text_add(context, fields[i], strlen(fields[i]) + 1);
    }
}

static bool fail(struct sql *sql, const char *what, int error) {
    sql->error = ER_UNKNOWN_ERROR;
    snprintf(sql->message, sizeof sql->message, "%s: %s", what, strerror(error));
    return false;
}

static bool run_locally(struct sql *sql, const struct text *statements) {
    if (statements->failed) {
        return fail(sql, "cannot list the server's objects", ENOMEM);
    }
    bool ok = sql_run(sql, "SET sql_log_bin = 0");
    for (size_t at = 0; ok && at < statements->length; at += strlen(statements->at + at) + 1) {
        ok = sql_run(sql, "%s", statements->at + at);
    }
    return ok && sql_run(sql, "SET sql_log_bin = 1") && sql_reset(sql);
}

bool snapshot_drop_accounts(struct sql *sql) {
    struct text statements = {0};
    const bool ok = sql_select(sql, on_statements, &statements, "SELECT CONCAT('DROP USER ', " NAME("user") ") FROM mysql.user "
                               "WHERE user LIKE '" SNAPSHOT_ACCOUNT "%%'") && run_locally(sql, &statements);
    text_free(&statements);
    return ok;
}

static bool list_read_only_schemas(struct sql *sql, int wanted, struct text *statements) {
    return sql_select(sql, on_statements, statements, "SELECT CONCAT('ALTER SCHEMA ', " NAME("schema_name") ", ' READ ONLY = %d') "
                      "FROM information_schema.schemata_extensions WHERE options LIKE '%%READ ONLY=1%%'", wanted);
}

bool snapshot_unlock_schemas(struct sql *sql, struct text *undo) {
    struct text statements = {0};
    const bool ok = list_read_only_schemas(sql, 1, undo) && list_read_only_schemas(sql, 0, &statements) && run_locally(sql, &statements);
    text_free(&statements);
    return ok;
}

bool snapshot_relock_schemas(struct sql *sql, const struct text *undo) { return run_locally(sql, undo); }

bool snapshot_drop_schemas(struct sql *sql) {
    struct text statements = {0};
    const bool ok = sql_select(sql, on_statements, &statements, "SELECT 'SET foreign_key_checks = 0', CONCAT('DROP SCHEMA ', "
                               NAME("schema_name") ") FROM information_schema.schemata "
                               "WHERE schema_name NOT IN ('mysql', 'sys', 'information_schema', 'performance_schema')") &&
                    run_locally(sql, &statements);
    text_free(&statements);
    return ok;
}

static void on_event_version(void *context, const char *const *fields) { text_format(context, "%s\n", fields[0]); }

bool snapshot_note_events(struct sql *sql, const char *directory) {
    struct text versions = {0};
    bool ok = sql_select(sql, on_event_version, &versions, "SELECT %s FROM information_schema.events WHERE status = 'ENABLED'",
                         event_version());
    if (ok && (versions.failed || !voucher_write_events(directory, versions.at))) {
        ok = fail(sql, "cannot write carillon.events", errno);
    }
    text_free(&versions);
    return ok;
}

static void on_event_of_nobody(void *context, const char *const *fields) {
    (void)context;
    server_log(WSREP_LOG_WARN, "The event %s runs neither on this node nor on its donor. If it ran here before the data was lost, it now "
               "runs nowhere: run ALTER EVENT %s ENABLE on one node", fields[0], fields[0]);
}

// An event runs on one node, and the copy of a donor's event would be the second.
bool snapshot_settle_events(struct sql *sql, const char *directory) {
    struct text noted = {0};
    struct text statements = {0};
    struct text schemas = {0};
    voucher_read_events(directory, &noted);
    const char *own = noted.at && !noted.failed ? noted.at : "";
    const bool ok = sql_select(sql, on_statements, &statements, SELECT_ALTER_EVENT "WHERE status = 'ENABLED'", "DISABLE ON SLAVE") &&
                    sql_select(sql, on_statements, &statements, SELECT_ALTER_EVENT "WHERE " EVENT_RUNS_ELSEWHERE
                               " AND LOCATE(%s, '%s')", "ENABLE", event_version(), own) &&
                    sql_select(sql, on_event_of_nobody, NULL, "SELECT CONCAT(" NAME("event_schema") ", '.', " NAME("event_name") ") FROM "
                               "information_schema.events WHERE " EVENT_RUNS_ELSEWHERE " AND NOT LOCATE(%s, '%s')", event_version(), own) &&
                    snapshot_unlock_schemas(sql, &schemas) && run_locally(sql, &statements) && snapshot_relock_schemas(sql, &schemas);
    text_free(&noted);
    text_free(&statements);
    text_free(&schemas);
    return ok;
}
