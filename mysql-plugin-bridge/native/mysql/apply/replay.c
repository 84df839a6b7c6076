// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

#include "replay.h"

#include "annotation.h"
#include "bare_keys.h"
#include "base/symbols.h"
#include "cascade_locks.h"
#include "client/fresh_reads.h"
#include "definition.h"
#include "digest/outcome.h"
#include "globals.h"
#include "mysql/admission/other_engines.h"
#include "mysql/commit/ddl_outcome.h"
#include "mysql/node/node.h"
#include "mysql/node/position.h"
#include "mysql/server/error_hook.h"
#include "mysql/statements/names.h"
#include "numbering.h"
#include "other_series.h"
#include "sql/statement.h"
#include "sql/table_ddl.h"
#include "statement_text.h"

#include <stdio.h>
#include <string.h>

enum { PIECE_BYTES = 1 << 20, ROWS_WITHOUT_CHECKS = ROWS_NO_FOREIGN_KEY_CHECKS | ROWS_NO_UNIQUE_CHECKS };

static bool fail(struct sql *sql, const char *message) {
    sql->error = ER_UNKNOWN_ERROR;
    snprintf(sql->message, sizeof sql->message, "%s", message);
    return false;
}

static bool run_statement(struct replayer *replayer, struct sql *sql) { return sql_run_built(sql, &replayer->statement); }

static bool run_piece(struct replayer *replayer, struct sql *sql) {
    if (replayer->piece.length == 0 && !replayer->piece.failed) {
        return true;
    }
    text_add(&replayer->statement, "BINLOG '", 8);
    text_base64(&replayer->statement, replayer->piece.at, replayer->piece.length);
    text_add(&replayer->statement, "'", 1);
    replayer->statement.failed |= replayer->piece.failed || replayer->maps.failed;
    text_clear(&replayer->piece);
    // Where the piece has no text, the server would log that of the BINLOG statement.
    THD *thread = server.session_info->thread(sql->session);
    *(bool *)server.session_place(server.variables[VARIABLE_LOGS_STATEMENT_TEXTS], thread) = replayer->piece_has_text;
    replayer->piece_has_text = false;
    error_hook_watch_skips(replayer->tolerates);
    const bool ok = run_statement(replayer, sql);
    return error_hook_has_skipped_nothing(sql) && ok;
}

// A new session has the global values, and some of those would fail rows, or log them otherwise than their origin.
static bool prepare_session(struct sql *sql) {
    return sql_run(sql, "SET binlog_format = ROW, binlog_row_image = FULL, binlog_row_value_options = '', "
                        "binlog_transaction_compression = 0, max_points_in_geometry = 1048576, character_set_filesystem = binary") &&
           sql_lift_limits(sql);
}

static bool tell_format(struct replayer *replayer, struct sql *sql) {
    if (sql->session && replayer->told_session == sql->id) {
        return true;
    }
    if (!prepare_session(sql)) {
        return false;
    }
    binlog_add_format(&replayer->piece);
    const bool ok = run_piece(replayer, sql);
    replayer->told_session = ok ? sql->id : 0;
    return ok;
}

// A piece must end a statement, or its tables stay open. Maps behind its last rows come again with the next piece.
static bool end_piece(struct replayer *replayer, struct sql *sql) {
    struct text *piece = &replayer->piece;
    if (piece->length > 0 && !piece->failed) {
        piece->at[replayer->last_rows + ROWS_FLAGS_OFFSET] |= ROWS_END_STATEMENT;
        piece->length = replayer->rows_end;
    }
    return run_piece(replayer, sql);
}

// Each piece must have the maps of its tables, or the server crashes.
static bool add_rows(struct replayer *replayer, struct sql *sql, struct bytes event) {
    struct text *piece = &replayer->piece;
    if (replayer->maps.length == 0) {
        return fail(sql, "it has rows of no table");
    }
    uint8_t flags = event.length > ROWS_FLAGS_OFFSET ? event.at[ROWS_FLAGS_OFFSET] : 0;
    if (binlog_is_rows(event) && flags & ROWS_CASCADES_ARE_LOGGED) {
        replayer->has_logged_cascades = true;
        flags |= replayer->skips_foreign_keys ? ROWS_NO_FOREIGN_KEY_CHECKS : 0;
    }
    // The server reads these flags once for a statement, but a trigger or a cascade may have changed them.
    if (piece->length > 0 && !piece->failed && (piece->at[replayer->last_rows + ROWS_FLAGS_OFFSET] ^ flags) & ROWS_WITHOUT_CHECKS &&
        !end_piece(replayer, sql)) {
        return false;
    }
    if (piece->length == 0) {
        replayer->piece_has_text = replayer->next_text.length > 0;
        piece->failed |= replayer->next_text.failed;
        text_add(piece, replayer->next_text.at, replayer->next_text.length);
        text_clear(&replayer->next_text);
        text_add(piece, replayer->maps.at, replayer->maps.length);
    }
    replayer->last_rows = piece->length;
    if (!binlog_add_rows(piece, event)) {
        return fail(sql, "its rows are cut off");
    }
    if (flags & ROWS_NO_FOREIGN_KEY_CHECKS && !piece->failed) {
        piece->at[replayer->last_rows + ROWS_FLAGS_OFFSET] |= ROWS_NO_FOREIGN_KEY_CHECKS;
    }
    replayer->rows_end = piece->length;
    if (event.at[ROWS_FLAGS_OFFSET] & ROWS_END_STATEMENT) {
        text_clear(&replayer->maps);
    }
    return piece->length < PIECE_BYTES || end_piece(replayer, sql);
}

static bool add_rows_by_key(struct replayer *replayer, struct sql *sql, struct bytes event, const char *key_columns) {
    struct text bare = {0};
    const struct bytes maps = {(const uint8_t *)replayer->maps.at, replayer->maps.length};
    const bool ok = bare_keys_add_event(event, maps, key_columns, &bare)
                        ? add_rows(replayer, sql, (struct bytes){(const uint8_t *)bare.at, bare.length})
                        : fail(sql, "its rows lack their keys, or memory ran out");
    text_free(&bare);
    return ok;
}

static bool imitate_annotation(struct replayer *replayer, struct sql *sql) {
    const char *mode = annotation_value(&replayer->annotation, "rbr_exec_mode");
    replayer->tolerates = mode ? strcmp(mode, "IDEMPOTENT") == 0 : replayer->tolerates;
    replayer->is_annotated = true;
    return annotation_imitate(&replayer->annotation, sql);
}

static bool follow_annotation(struct replayer *replayer, struct sql *sql, int64_t seqno) {
    if (cascade_locks_are_named(&replayer->annotation)) {
        return cascade_locks_take(&replayer->annotation, sql);
    }
    return other_series_may_compute(sql, &replayer->annotation, seqno) && imitate_annotation(replayer, sql);
}

static bool forget_annotation(struct replayer *replayer, struct sql *sql) {
    replayer->is_annotated = replayer->is_annotated && !annotation_forget(sql);
    return !replayer->is_annotated;
}

// Unless the server knows its source's version, it guesses from the number of columns whether the rows have a generated primary key, and
// a functional index makes that guess wrong. Older servers flag no map, so they are left to the guess. The commit resets the variable.
static bool tell_of_generated_keys(struct sql *sql, struct bytes events) {
    enum { MAP_HAS_GENERATED_KEY = 4 };
    for (struct bytes event; binlog_next(&events, &event);) {
        if (binlog_type(event) == BINLOG_TABLE_MAP && event.length > ROWS_FLAGS_OFFSET &&
            event.at[ROWS_FLAGS_OFFSET] & MAP_HAS_GENERATED_KEY) {
            return sql_run(sql, "SET immediate_server_version = %d", server.version);
        }
    }
    return true;
}

// As on a replica, the global variable decides.
static bool logs_statement_texts(void) { return *(const bool *)server.global_place(server.variables[VARIABLE_LOGS_STATEMENT_TEXTS]); }

static bool run_rows(struct replayer *replayer, struct sql *sql, struct bytes events, int64_t seqno) {
    bool ok = true;
    const char *key_columns = NULL;
    for (struct bytes event; ok && binlog_next(&events, &event);) {
        if (binlog_type(event) == BINLOG_TABLE_MAP) {
            text_add(&replayer->maps, event.at, event.length);
            if (replayer->piece.length > 0) {
                text_add(&replayer->piece, event.at, event.length);
            }
        } else if (binlog_is_rows(event) || binlog_is_rows_v1(event)) {
            ok = key_columns ? add_rows_by_key(replayer, sql, event, key_columns) : add_rows(replayer, sql, event);
            key_columns = NULL;
        } else if (logs_statement_texts() && statement_text_unpack(event, &replayer->next_text)) {
            ok = end_piece(replayer, sql);
        } else if (annotation_read(event, &replayer->annotation)) {
            ok = end_piece(replayer, sql) && follow_annotation(replayer, sql, seqno);
            key_columns = annotation_value(&replayer->annotation, BARE_KEYS_FIELD);
        } else if (!binlog_is_remark(event)) {
            ok = fail(sql, "it has an event of unknown type");
        }
    }
    ok = ok && (events.length == 0 || fail(sql, "its events are cut off")) && end_piece(replayer, sql);
    text_clear(&replayer->maps);
    return ok;
}

static bool changes_shared_data(const struct replayer *replayer, const struct statement *statement) {
    return !statement_is_maintenance(statement) && !annotation_value(&replayer->annotation, OTHER_ENGINES_FIELD);
}

// This server is as good a node without it.
static bool may_be_left_out(const struct replayer *replayer, struct sql *sql, const struct query *query) {
    const struct statement statement = definition_statement(query);
    const bool may = sql->session && sql->error != ER_SESSION_WAS_KILLED && !changes_shared_data(replayer, &statement);
    if (may && statement_is_maintenance(&statement)) {
        server_log(WSREP_LOG_WARN, "Another node's FLUSH, ANALYZE or OPTIMIZE has failed here, and is left out: %s", sql->message);
    } else if (may) {
        server_log(WSREP_LOG_INFO, "Another node's DDL on a table that is not InnoDB has failed here, and is left out: %s", sql->message);
    }
    return may;
}

// The server announces no statement of an applier to its plugins. So caching_sha2_password would go on taking a former password.
static void follow_accounts(const struct statement *statement) {
    void *const *passwords = symbol_address(SYMBOL_SHA2_PASSWORDS);
    void (*clear)(void *passwords);
    const bool ends_password = statement_has_pair(statement, "ALTER DROP RENAME SET ", "USER PASSWORD ");
    if (ends_password && passwords && *passwords && symbol_bind(&clear, SYMBOL_CLEAR_SHA2_PASSWORDS)) {
        clear(*passwords);
    }
    if (ends_password || statement_has(statement, "USER ROLE GRANT REVOKE ")) {
        fresh_note_account_change();
    }
}

// CREATE TABLE ... SELECT comes as a statement with the option START TRANSACTION, and its rows.
static bool run_query(struct replayer *replayer, struct sql *sql, struct bytes event, struct bytes rows, int64_t seqno) {
    struct query query;
    if (!binlog_read_query(event, &query)) {
        return fail(sql, "its statement is cut off");
    }
    // The server would skip the statement, but not what an applier runs after it.
    if (position_has_substitute(sql, seqno)) {
        return true;
    }
    if (!other_series_may_run(sql, &query, &replayer->annotation, seqno)) {
        return false;
    }
    const struct statement statement = definition_statement(&query);
    replayer->has_defined = true;
    replayer->runs_ddl = !statement_is_maintenance(&statement);
    if (annotation_value(&replayer->annotation, NUMBERING_TABLE) && !position_has(sql, seqno) &&
        !numbering_prepare(sql, &replayer->annotation)) {
        return false;
    }
    if (!globals_imitate(sql, &replayer->annotation, &replayer->globals) || !definition_imitate_session(sql, &query) ||
        !imitate_annotation(replayer, sql)) {
        return false;
    }
    if (!definition_run(sql, &query, &replayer->annotation, seqno)) {
        if (!may_be_left_out(replayer, sql, &query)) {
            return false;
        }
        replay_undo(replayer, sql);
        return replay(replayer, sql, (struct bytes){0}, seqno);
    }
    follow_accounts(&statement);
    const bool is_on_table = statement_is_about(&statement, "TABLE ");
    const bool is_open = is_on_table && table_ddl_read(&statement).opens_transaction;
    return run_rows(replayer, sql, rows, seqno) && (!is_open || sql_run(sql, "COMMIT")) && sql_run(sql, "SET gtid_next = AUTOMATIC") &&
           (!is_on_table || definition_drop_implied_defaults(sql, &query, &replayer->annotation)) &&
           numbering_finish(sql, &replayer->annotation) && sql_reset(sql) && sql_set_database(sql, "") &&
           forget_annotation(replayer, sql) && definition_grant_to_creator(sql, &replayer->annotation);
}

// The server skips a statement that it has already, and its objects may then be those of a later time.
static void begin_outcome(const struct replayer *replayer, struct sql *sql, struct bytes event, int64_t seqno) {
    struct query query;
    if (!binlog_read_query(event, &query)) {
        return;
    }
    struct text converted = {0};
    const struct statement statement = names_readable(query.text, server.charset(query.client_charset, 0), query.sql_mode, &converted);
    if (changes_shared_data(replayer, &statement) && !position_has(sql, seqno)) {
        ddl_outcome_begin(&statement, query.database);
        ddl_outcome_is_applied(seqno, event);
    }
    text_free(&converted);
}

void replay_settle(int64_t seqno, unsigned error) {
    struct text outcome = {0};
    if (ddl_outcome_seqno() == seqno && node_provider()->lost > seqno) { // else the write set comes again after the next start
        ddl_outcome_make(error, &outcome);
    }
    ddl_outcome_forget();
    const struct own_outcome own = {.seqno = seqno, .has_failed = error != 0, .bytes = outcome_bytes(&outcome)};
    if (own.bytes.length > 0) {
        outcome_settle(node_provider(), &own);
    }
    text_free(&outcome);
}

bool replay(struct replayer *replayer, struct sql *sql, struct bytes events, int64_t seqno) {
    replayer->has_defined = false;
    replayer->runs_ddl = false;
    replayer->has_logged_cascades = false;
    replayer->tolerates = false;
    text_clear(&replayer->next_text);
    if (!tell_format(replayer, sql) || !tell_of_generated_keys(sql, events)) {
        return false;
    }
    text_clear(&replayer->annotation);
    struct bytes rest = events;
    struct bytes first;
    bool has_event;
    while ((has_event = binlog_next(&rest, &first)) && binlog_is_remark(first)) {
        annotation_read(first, &replayer->annotation);
    }
    if (has_event && binlog_type(first) == BINLOG_QUERY) {
        begin_outcome(replayer, sql, first, seqno);
        const bool ok = run_query(replayer, sql, first, rest, seqno);
        if (ok) {
            globals_restore(sql, &replayer->globals);
        }
        return ok;
    }
    // Rows leave their time in the session. Without rows that old time would go into the log, and replicas would report a lag.
    if (!has_event && !sql_run(sql, "SET timestamp = DEFAULT")) {
        return false;
    }
    return position_take(sql, seqno) && sql_run_text(sql, "BEGIN", 5) && run_rows(replayer, sql, events, seqno) &&
           forget_annotation(replayer, sql) && sql_run_text(sql, "COMMIT", 6);
}

void replay_undo(struct replayer *replayer, struct sql *sql) {
    text_clear(&replayer->piece);
    text_clear(&replayer->maps);
    text_clear(&replayer->statement);
    if (sql->session && !(sql_run(sql, "ROLLBACK") && sql_run(sql, "SET gtid_next = AUTOMATIC") && sql_run(sql, "SET sql_log_bin = 1") &&
                          (!replayer->has_defined || sql_run(sql, "UNLOCK TABLES")) && sql_reset(sql) &&
                          sql_set_database(sql, "") && forget_annotation(replayer, sql))) {
        sql_close(sql); // which rolls back, too; the next statement opens another
    }
    globals_restore(sql, &replayer->globals);
}

void replay_free(struct replayer *replayer) {
    text_free(&replayer->maps);
    text_free(&replayer->piece);
    text_free(&replayer->annotation);
    text_free(&replayer->next_text);
    text_free(&replayer->globals);
    text_free(&replayer->statement);
}
