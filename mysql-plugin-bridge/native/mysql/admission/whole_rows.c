// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

#include "whole_rows.h"

#include "mysql/server/settings.h"
#include "sql/statement.h"

enum { FORMAT, IMAGE, VALUE_OPTIONS, COMPRESSION, LOG_SETTINGS };

static const struct log_setting {
    enum server_variable variable;
    uint8_t needed;
} SETTINGS[LOG_SETTINGS] = {[FORMAT] = {VARIABLE_LOG_FORMAT, BINLOG_FORMAT_ROW},
                            [IMAGE] = {VARIABLE_ROW_IMAGE, ROW_IMAGE_FULL},
                            [VALUE_OPTIONS] = {VARIABLE_VALUE_OPTIONS, 0},
                            [COMPRESSION] = {VARIABLE_COMPRESSES_LOG, false}};

// It is kept in a session value.
struct choices {
    bool is_own[LOG_SETTINGS];
    uint8_t values[LOG_SETTINGS];
};
_Static_assert(sizeof(struct choices) == sizeof(uint64_t), "a session value");

static struct choices *choices_of(THD *thread) { return (struct choices *)session_value(thread, SESSION_OWN_LOG_SETTINGS); }

// All values fit into the first byte of their variable.
static uint8_t *place_of(THD *thread, size_t setting) {
    return (uint8_t *)server.session_place(server.variables[SETTINGS[setting].variable], thread);
}

static void impose(THD *thread, size_t first) {
    for (size_t i = first; i < LOG_SETTINGS; i++) {
        uint8_t *place = place_of(thread, i);
        if (*place != SETTINGS[i].needed) {
            choices_of(thread)->is_own[i] = true;
            choices_of(thread)->values[i] = *place;
            *place = SETTINGS[i].needed;
        }
    }
}

static void give_back(THD *thread) {
    struct choices *choices = choices_of(thread);
    for (size_t i = 0; i < LOG_SETTINGS; i++) {
        *place_of(thread, i) = choices->is_own[i] ? choices->values[i] : *place_of(thread, i);
    }
    *choices = (struct choices){0};
}

static bool may_ask_for_them(const struct statement *statement) {
    return statement_begins_with(statement, "SHOW ") ||
           statement_has(statement, "binlog_format binlog_row_image binlog_row_value_options binlog_transaction_compression ");
}

// That tool counts on each replica to compute the checksums by itself.
static bool allows_checksums(const struct choices *choices, const struct statement *statement) {
    if (choices->is_own[FORMAT] && statement_begins_with(statement, "REPLACE ") && statement_has(statement, "this_crc ")) {
        server_raise(ER_NOT_SUPPORTED_YET, "Carillon replicates rows, so pt-table-checksum would find all servers equal. Compare the "
                     "nodes with carillon check");
        return false;
    }
    return true;
}

void whole_rows_command_begins(THD *thread) { impose(thread, FORMAT); }

bool whole_rows_statement_begins(THD *thread, const struct audit_query *query, enum statement_kind kind) {
    if (query->subclass != AUDIT_OUTERMOST_START) {
        impose(thread, IMAGE); // the server has chosen the format for the whole of a stored program
        return true;
    }
    if (!*session_value(thread, SESSION_OWN_LOG_SETTINGS) || !query->text) {
        return true;
    }
    const struct statement statement = {query->text, query->length, server_sql_mode(thread), server.version};
    if ((kind == STATEMENT_LOCAL || kind == STATEMENT_SET) && may_ask_for_them(&statement)) {
        give_back(thread);
    }
    return allows_checksums(choices_of(thread), &statement);
}

void whole_rows_statement_ends(THD *thread, const struct audit_query *query) {
    if (query->subclass == AUDIT_OUTERMOST_END && !server.is_replica_thread(thread)) {
        impose(thread, FORMAT);
    }
}
