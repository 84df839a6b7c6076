// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

#include "replay.h"

#include "position.h"
#include "statement.h"

#include <stdio.h>
#include <string.h>

enum { PIECE_BYTES = 1 << 20, OPTION_NO_FOREIGN_KEY_CHECKS = 1 << 26, OPTION_NO_UNIQUE_CHECKS = 1 << 27 };

static bool fail(struct sql *sql, const char *message) {
    sql->error = ER_UNKNOWN_ERROR;
    snprintf(sql->message, sizeof sql->message, "%s", message);
    return false;
}

static bool run_statement(struct replayer *replayer, struct sql *sql) {
    struct text *statement = &replayer->statement;
    const bool ok = statement->failed ? fail(sql, "memory ran out") : sql_run_text(sql, statement->at, statement->length);
    text_clear(statement);
    return ok;
}

static bool run_piece(struct replayer *replayer, struct sql *sql) {
    if (replayer->piece.length == 0 && !replayer->piece.failed) {
        return true;
    }
    text_add(&replayer->statement, "BINLOG '", 8);
    text_base64(&replayer->statement, replayer->piece.at, replayer->piece.length);
    text_add(&replayer->statement, "'", 1);
    replayer->statement.failed |= replayer->piece.failed || replayer->maps.failed;
    text_clear(&replayer->piece);
    return run_statement(replayer, sql);
}

static bool tell_format(struct replayer *replayer, struct sql *sql) {
    if (sql->session && replayer->told_session == sql->id) {
        return true;
    }
    binlog_add_format(&replayer->piece);
    const bool ok = run_piece(replayer, sql);
    replayer->told_session = ok ? sql->id : 0;
    return ok;
}

// Each piece must have the maps of its tables, or the server crashes; and it must end a statement, or its tables stay open.
static bool add_rows(struct replayer *replayer, struct sql *sql, struct bytes event, bool is_last) {
    struct text *piece = &replayer->piece;
    if (replayer->maps.length == 0) {
        return fail(sql, "it has rows of no table");
    }
    if (piece->length == 0) {
        text_add(piece, replayer->maps.at, replayer->maps.length);
    }
    const size_t begins = piece->length;
    if (!binlog_add_rows(piece, event)) {
        return fail(sql, "its rows are cut off");
    }
    if (event.at[ROWS_FLAGS_OFFSET] & ROWS_END_STATEMENT) {
        text_clear(&replayer->maps);
    }
    if (piece->length < PIECE_BYTES && !is_last) {
        return true;
    }
    if (!piece->failed) {
        piece->at[begins + ROWS_FLAGS_OFFSET] |= ROWS_END_STATEMENT;
    }
    return run_piece(replayer, sql);
}

static struct bytes behind_remarks(struct bytes events) {
    struct bytes event;
    for (struct bytes rest = events; binlog_next(&rest, &event) && binlog_is_remark(event);) {
        events = rest;
    }
    return events;
}

static bool run_rows(struct replayer *replayer, struct sql *sql, struct bytes events) {
    bool ok = true;
    for (struct bytes event; ok && binlog_next(&events, &event);) {
        events = behind_remarks(events);
        if (binlog_type(event) == BINLOG_TABLE_MAP) {
            text_add(&replayer->maps, event.at, event.length);
            if (replayer->piece.length > 0) {
                text_add(&replayer->piece, event.at, event.length);
            }
        } else if (binlog_is_rows(event) || binlog_is_rows_v1(event)) {
            ok = add_rows(replayer, sql, event, events.length == 0);
        } else {
            ok = fail(sql, "it has an event of unknown type");
        }
    }
    text_clear(&replayer->maps);
    return ok && ((events.length == 0 && replayer->piece.length == 0) || fail(sql, "its events are cut off"));
}

static void add_setting(struct text *statement, const char *name, long long value, long long absent) {
    if (value != absent) {
        text_format(statement, ", %s = %lld", name, value);
    }
}

// The database comes first: that may fail, and after gtid_next a failure would use up the GTID. Then the rest of the origin's session.
static bool imitate_session(struct replayer *replayer, struct sql *sql, const struct query *query) {
    struct text *statement = &replayer->statement;
    if (!sql_run(sql, "SET gtid_next = AUTOMATIC")) {
        return false;
    }
    text_format(statement, "USE ");
    text_quote(statement, '`', *query->database ? query->database : "mysql");
    if (!run_statement(replayer, sql) && sql->error != ER_BAD_DB_ERROR) { // as for CREATE DATABASE, which names the new one
        return false;
    }
    text_format(statement, "SET timestamp = %u.%06u, sql_mode = %llu, foreign_key_checks = %d, unique_checks = %d, "
                "auto_increment_increment = %u, auto_increment_offset = %u, lc_time_names = %u, time_zone = ", query->seconds,
                query->microseconds, (unsigned long long)query->sql_mode, !(query->options & OPTION_NO_FOREIGN_KEY_CHECKS),
                !(query->options & OPTION_NO_UNIQUE_CHECKS), query->auto_increment_increment, query->auto_increment_offset, query->locale);
    text_quote(statement, '\'', *query->time_zone ? query->time_zone : "SYSTEM");
    add_setting(statement, "character_set_client", query->client_charset, 0);
    add_setting(statement, "collation_connection", query->connection_collation, 0);
    add_setting(statement, "collation_server", query->server_collation, 0);
    add_setting(statement, "collation_database", query->database_collation, 0);
    add_setting(statement, "default_collation_for_utf8mb4", query->utf8mb4_collation, 0);
    add_setting(statement, "explicit_defaults_for_timestamp", query->explicit_timestamps, SETTING_ABSENT);
    add_setting(statement, "sql_require_primary_key", query->requires_primary_key, SETTING_ABSENT);
    add_setting(statement, "default_table_encryption", query->encrypts_tables, SETTING_ABSENT);
    sql_act_as(sql, *query->user ? query->user : NULL, query->host);
    return run_statement(replayer, sql);
}

static bool run_definition(struct replayer *replayer, struct sql *sql, const struct query *query, int64_t seqno) {
    const struct statement statement = {(const char *)query->text.at, query->text.length, query->sql_mode, server.version};
    if (!position_take(sql, seqno)) {
        return false;
    }
    if (statement_kind(&statement) == STATEMENT_EVENT) {
        statement_add_disabled_event(&statement, &replayer->statement);
    } else {
        text_add(&replayer->statement, statement.text, statement.length);
    }
    return run_statement(replayer, sql);
}

// The origin has accepted the function, maybe since somebody had set this variable there alone.
static bool run_trusted(struct replayer *replayer, struct sql *sql, const struct query *query, int64_t seqno) {
    if (!sql_run(sql, "ROLLBACK") || !sql_run(sql, "SET gtid_next = AUTOMATIC") ||
        !sql_run(sql, "SET GLOBAL log_bin_trust_function_creators = ON")) {
        return false;
    }
    const bool ok = run_definition(replayer, sql, query, seqno);
    const unsigned error = sql->error;
    char message[sizeof sql->message];
    memcpy(message, sql->message, sizeof message);
    if (!sql_run(sql, "SET GLOBAL log_bin_trust_function_creators = OFF")) {
        server_log(WSREP_LOG_WARN, "log_bin_trust_function_creators stays ON: %s", sql->message);
    }
    sql->error = error;
    memcpy(sql->message, message, sizeof message);
    return ok;
}

// It changes no data, so this server is as good a node without it.
static bool may_be_left_out(struct sql *sql, const struct query *query) {
    const struct statement statement = {(const char *)query->text.at, query->text.length, query->sql_mode, server.version};
    const bool may = sql->session && sql->error != ER_SESSION_WAS_KILLED && statement_kind(&statement) == STATEMENT_MAINTENANCE;
    if (may) {
        server_log(WSREP_LOG_WARN, "Another node's FLUSH, ANALYZE or OPTIMIZE has failed here, and is left out: %s", sql->message);
    }
    return may;
}

// CREATE TABLE ... SELECT comes as a statement that ends with START TRANSACTION, and its rows.
static bool run_query(struct replayer *replayer, struct sql *sql, struct bytes event, struct bytes rows, int64_t seqno) {
    struct query query;
    if (!binlog_read_query(event, &query)) {
        return fail(sql, "its statement is cut off");
    }
    replayer->has_defined = true;
    if (!imitate_session(replayer, sql, &query)) {
        return false;
    }
    if (!run_definition(replayer, sql, &query, seqno) &&
        (sql->error != ER_BINLOG_UNSAFE_ROUTINE || !run_trusted(replayer, sql, &query, seqno))) {
        if (!may_be_left_out(sql, &query)) {
            return false;
        }
        replay_undo(replayer, sql);
        return replay(replayer, sql, (struct bytes){0}, seqno);
    }
    static const char opens[] = " START TRANSACTION";
    const size_t length = sizeof opens - 1;
    const bool is_open = query.text.length > length && memcmp(query.text.at + query.text.length - length, opens, length) == 0;
    return run_rows(replayer, sql, rows) && (!is_open || sql_run(sql, "COMMIT")) && sql_run(sql, "SET gtid_next = AUTOMATIC") &&
           sql_reset(sql);
}

bool replay(struct replayer *replayer, struct sql *sql, struct bytes events, int64_t seqno) {
    replayer->has_defined = false;
    if (!tell_format(replayer, sql)) {
        return false;
    }
    events = behind_remarks(events);
    struct bytes rest = events;
    struct bytes first;
    if (binlog_next(&rest, &first) && binlog_type(first) == BINLOG_QUERY) {
        return run_query(replayer, sql, first, rest, seqno);
    }
    return position_take(sql, seqno) && sql_run_text(sql, "BEGIN", 5) && run_rows(replayer, sql, events) && sql_run_text(sql, "COMMIT", 6);
}

void replay_undo(struct replayer *replayer, struct sql *sql) {
    text_clear(&replayer->piece);
    text_clear(&replayer->maps);
    text_clear(&replayer->statement);
    if (sql->session && !(sql_run(sql, "ROLLBACK") && sql_run(sql, "SET gtid_next = AUTOMATIC") && sql_reset(sql))) {
        sql_close(sql); // which rolls back, too; the next statement opens another
    }
}

void replay_free(struct replayer *replayer) {
    text_free(&replayer->maps);
    text_free(&replayer->piece);
    text_free(&replayer->statement);
}
