// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

#include "definition.h"

#include "annotation.h"
#include "exemptions.h"
#include "mysql/node/position.h"
#include "mysql/statements/names.h"
#include "sql/account_ddl.h"
#include "sql/table_ddl.h"

#include <stdio.h>
#include <string.h>
#include <unistd.h>

enum { OPTION_NO_FOREIGN_KEY_CHECKS = 1 << 26, OPTION_NO_UNIQUE_CHECKS = 1 << 27 };

static bool run_and_free(struct sql *sql, struct text *statement) {
    const bool ok = sql_run_built(sql, statement);
    text_free(statement);
    return ok;
}

struct statement definition_statement(const struct query *query) {
    return (struct statement){(const char *)query->text.at, query->text.length, query->sql_mode, server.version};
}

static void add_setting(struct text *statement, const char *name, long long value, long long absent) {
    if (value != absent) {
        text_format(statement, ", %s = %lld", name, value);
    }
}

// It goes into the binary log, where replicas filter by it. So it is the origin's also if that had none, or one that does not exist: CREATE
// DATABASE names the new one.
static bool imitate_database(struct sql *sql, const char *name) {
    if (!*name) {
        return sql_set_database(sql, name);
    }
    struct text use = {0};
    text_format(&use, "USE ");
    text_quote(&use, '`', name);
    return run_and_free(sql, &use) || (sql->error == ER_BAD_DB_ERROR && sql_set_database(sql, name));
}

// The database comes first: that may fail, and after gtid_next a failure would use up the GTID. Then the rest of the origin's session.
bool definition_imitate_session(struct sql *sql, const struct query *query) {
    if (!sql_run(sql, "SET gtid_next = AUTOMATIC") || !imitate_database(sql, query->database)) {
        return false;
    }
    struct text set = {0};
    text_format(&set, "SET timestamp = %u.%06u, sql_mode = %llu, foreign_key_checks = %d, unique_checks = %d, "
                "auto_increment_increment = %u, auto_increment_offset = %u, lc_time_names = %u, time_zone = ", query->seconds,
                query->microseconds, (unsigned long long)query->sql_mode, !(query->options & OPTION_NO_FOREIGN_KEY_CHECKS),
                !(query->options & OPTION_NO_UNIQUE_CHECKS), query->auto_increment_increment, query->auto_increment_offset, query->locale);
    text_quote(&set, '\'', *query->time_zone ? query->time_zone : "SYSTEM");
    add_setting(&set, "collation_server", query->server_collation, 0);
    add_setting(&set, "collation_database", query->database_collation, 0);
    add_setting(&set, "default_collation_for_utf8mb4", query->utf8mb4_collation, 0);
    add_setting(&set, "explicit_defaults_for_timestamp", query->explicit_timestamps, SETTING_ABSENT);
    add_setting(&set, "sql_require_primary_key", query->requires_primary_key, SETTING_ABSENT);
    add_setting(&set, "default_table_encryption", query->encrypts_tables, SETTING_ABSENT);
    // FLUSH TABLES waits for all clients that have a table open, and one of them may wait for a later write set. It can be left out.
    const struct statement statement = definition_statement(query);
    if (statement_begins_with(&statement, "FLUSH ") && token_is(lexer_peek(lexer_begin(&statement)), "TABLE TABLES ")) {
        text_format(&set, ", lock_wait_timeout = 1");
    }
    sql_act_as(sql, *query->user ? query->user : NULL, query->host);
    return run_and_free(sql, &set);
}

// This comes last, because the applier's own strings would be converted, too, and the server reads no GTID in UTF-16.
static bool imitate_character_sets(struct sql *sql, const struct query *query, const struct text *annotation) {
    return !query->client_charset || annotation_value(annotation, "rewritten") ||
           sql_run(sql, "SET character_set_client = %u, collation_connection = %u", query->client_charset, query->connection_collation);
}

static bool run_once(struct sql *sql, const struct query *query, const struct text *annotation, int64_t seqno) {
    if (!position_take(sql, seqno) || !imitate_character_sets(sql, query, annotation)) {
        return false;
    }
    const struct statement statement = definition_statement(query);
    struct text text = {0};
    if (statement_schedules_event(&statement) && !annotation_value(annotation, "event_status")) {
        statement_add_disabled_event(&statement, &text);
    } else if (annotation_value(annotation, "empty_passwords")) {
        account_ddl_add_with_empty_hashes(&statement, &text);
    } else {
        text_add(&text, statement.text, statement.length);
    }
    // The body of a stored program keeps its semicolon if another statement has followed it. At the end of a text it would be cut off.
    if (statement.length > 0 && statement.text[statement.length - 1] == ';') {
        text_format(&text, "/**/");
    } else if (annotation_value(annotation, "semicolon")) {
        text_format(&text, ";/**/");
    }
    return run_and_free(sql, &text);
}

static bool undo_try(struct sql *sql) {
    return sql_run(sql, "ROLLBACK") && sql_run(sql, "SET gtid_next = AUTOMATIC") && sql_run(sql, "SET NAMES utf8mb4");
}

static bool run_exempted(struct sql *sql, const struct query *query, const struct text *annotation, int64_t seqno) {
    const unsigned error = sql->error;
    struct text undo = {0};
    const bool ok = undo_try(sql) && exemption_begin(sql, error, &undo) && run_once(sql, query, annotation, seqno);
    exemption_end(sql, &undo);
    return ok;
}

// After the other errors the whole write set is tried again.
static bool is_refused_by_data(const struct sql *sql) {
    return sql->session && sql->error != ER_LOCK_DEADLOCK && sql->error != ER_LOCK_WAIT_TIMEOUT && sql->error != ER_QUERY_INTERRUPTED &&
           sql->error != ER_OPTION_PREVENTS_STATEMENT;
}

// Clients of this server can write to a table while it is altered. None of them will commit, but their rows can fail the statement: as
// duplicates for a new unique index, as NULL for a column that allows none, or by their number.
static bool may_have_met_writers(const struct statement *statement) {
    return statement_begins_with(statement, "ALTER ") ? statement_is_about(statement, "TABLE ")
                                                      : statement_is_about(statement, "INDEX UNIQUE ");
}

// Adds a statement about the table that the DDL alters.
static void add_about_table(const struct query *query, const char *before, const char *behind, struct text *to) {
    struct text converted = {0};
    struct text tables = {0};
    const struct statement statement = names_readable(query->text, server.charset(query->client_charset, 0), query->sql_mode, &converted);
    statement_add_tables(&statement, query->database, &tables);
    const char *database = NULL;
    const char *table = NULL;
    to->failed |= converted.failed || !names_next(&tables, &database, &table);
    if (!to->failed) {
        text_format(to, "%s ", before);
        text_quote(to, '`', database);
        text_format(to, ".");
        text_quote(to, '`', table);
        text_format(to, " %s", behind);
    }
    text_free(&converted);
    text_free(&tables);
}

// After a failure replay_undo unlocks the table.
static bool run_without_writers(struct sql *sql, const struct query *query, const struct text *annotation, int64_t seqno) {
    server_log(WSREP_LOG_INFO, "The DDL of write set %lld runs again with its table locked, after error %u: %s", (long long)seqno,
               sql->error, sql->message);
    struct text lock = {0};
    add_about_table(query, "LOCK TABLES", "WRITE", &lock);
    return run_and_free(sql, &lock) && run_once(sql, query, annotation, seqno) && sql_run(sql, "SET gtid_next = AUTOMATIC") &&
           sql_run(sql, "UNLOCK TABLES");
}

// InnoDB counts the instant changes of a table since its last rebuild, and OPTIMIZE LOCAL may have rebuilt it on the origin alone. After a
// failure replay_undo turns the binary log on.
static bool run_after_rebuild(struct sql *sql, const struct query *query, const struct text *annotation, int64_t seqno) {
    server_log(WSREP_LOG_INFO, "The DDL of write set %lld runs again after a rebuild of its table, after error %u: %s", (long long)seqno,
               sql->error, sql->message);
    struct text rebuild = {0};
    add_about_table(query, "ALTER TABLE", "FORCE, LOCK = SHARED", &rebuild);
    const bool is_rebuilt = sql_run(sql, "SET sql_log_bin = 0") && sql_run_built(sql, &rebuild) && sql_run(sql, "SET sql_log_bin = 1");
    text_free(&rebuild);
    return is_rebuilt && run_once(sql, query, annotation, seqno);
}

// Rows that a client has written to the grant tables count only from a server's next start or FLUSH PRIVILEGES on.
static bool run_with_fresh_grants(struct sql *sql, const struct query *query, const struct text *annotation, int64_t seqno) {
    return sql_run(sql, "FLUSH LOCAL PRIVILEGES") && run_once(sql, query, annotation, seqno);
}

// A clone leaves the empty directory of a database that was dropped while it ran. The error names that directory.
static bool run_without_directory(struct sql *sql, const struct query *query, const struct text *annotation, int64_t seqno) {
    char path[sizeof sql->message];
    const char *quote = strchr(sql->message, '\'');
    snprintf(path, sizeof path, "%.*s", quote ? (int)strcspn(quote + 1, "'") : 0, quote ? quote + 1 : "");
    return rmdir(path) == 0 && run_once(sql, query, annotation, seqno);
}

// Some DDL goes on after its commit, and can still fail: DROP FUNCTION then revokes the privileges. The error is kept.
static bool has_committed(struct sql *sql, int64_t seqno) {
    const unsigned error = sql->error;
    char message[sizeof sql->message];
    memcpy(message, sql->message, sizeof message);
    const bool has = undo_try(sql) && position_has(sql, seqno);
    if (has) {
        server_log(WSREP_LOG_WARN, "The DDL of write set %lld is committed, but has failed after that: %s", (long long)seqno, message);
    }
    sql->error = error;
    memcpy(sql->message, message, sizeof message);
    return has;
}

bool definition_run(struct sql *sql, const struct query *query, const struct text *annotation, int64_t seqno) {
    if (run_once(sql, query, annotation, seqno)) {
        return true;
    }
    if (exemption_exists(sql->error, annotation)) {
        return run_exempted(sql, query, annotation, seqno);
    }
    if (!is_refused_by_data(sql)) {
        return false;
    }
    if (has_committed(sql, seqno)) {
        return true;
    }
    if (sql->error == ER_INNODB_MAX_ROW_VERSION || sql->error == ER_INNODB_INSTANT_ADD_MAX_FIELDS) {
        return run_after_rebuild(sql, query, annotation, seqno);
    }
    if (sql->error == ER_SCHEMA_DIR_EXISTS) {
        return run_without_directory(sql, query, annotation, seqno);
    }
    const struct statement statement = definition_statement(query);
    if (statement_begins_with(&statement, "GRANT REVOKE SET ") || statement_is_about(&statement, "USER ROLE ")) {
        return run_with_fresh_grants(sql, query, annotation, seqno);
    }
    return may_have_met_writers(&statement) && run_without_writers(sql, query, annotation, seqno);
}

// The write set is committed by now, and no row depends on these defaults.
bool definition_drop_implied_defaults(struct sql *sql, const struct query *query, const struct text *annotation) {
    const struct statement creation = definition_statement(query);
    struct text alter = {0};
    if (annotation_value(annotation, "rewritten")) {
        table_ddl_add_dropping_of_defaults(&creation, &alter);
    }
    if (alter.length == 0) {
        return true;
    }
    const bool is_unlogged = sql_run(sql, "SET sql_log_bin = 0");
    if (is_unlogged && !sql_run_built(sql, &alter)) {
        server_log(WSREP_LOG_WARN, "A column of another node's CREATE TABLE ... SELECT keeps DEFAULT NULL here: %s", sql->message);
    }
    text_free(&alter);
    return is_unlogged && sql_run(sql, "SET sql_log_bin = 1");
}

// As on the origin it is a transaction of its own that is not logged, and is left out if the account has been dropped.
bool definition_grant_to_creator(struct sql *sql, const struct text *annotation) {
    static const char *const names[] = {"routine_type", "routine_database", "routine", "creator", "creator_host"};
    const char *values[sizeof names / sizeof *names];
    for (size_t i = 0; i < sizeof names / sizeof *names; i++) {
        if (!(values[i] = annotation_value(annotation, names[i]))) {
            return true;
        }
    }
    if (!sql_run(sql, "SET sql_log_bin = 0")) {
        return false;
    }
    struct text grant = {0};
    text_format(&grant, "GRANT EXECUTE, ALTER ROUTINE ON %s ",
                strcmp(values[0], "PROCEDURE") == 0 ? "PROCEDURE" : strcmp(values[0], "LIBRARY") == 0 ? "LIBRARY" : "FUNCTION");
    text_quote(&grant, '`', values[1]);
    text_format(&grant, ".");
    text_quote(&grant, '`', values[2]);
    text_format(&grant, " TO ");
    text_quote(&grant, '`', values[3]);
    text_format(&grant, "@");
    text_quote(&grant, '`', values[4]);
    sql_act_as(sql, values[3], values[4]);
    const bool ok = run_and_free(sql, &grant) || sql->error == ER_CANT_CREATE_USER_WITH_GRANT;
    sql_act_as(sql, NULL, NULL);
    return ok && sql_run(sql, "SET sql_log_bin = 1"); // after a failure replay_undo does that
}
