// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

#include "settings.h"

#include <string.h>

struct settings settings;

bool settings_begin_cluster(void) { return settings.new_cluster || strcasecmp(settings.cluster_address, "gcomm://") == 0; }

long long settings_truth_of(struct assigned *value) {
    long long number = -1;
    if (value->type(value) != ASSIGNED_TEXT) {
        value->integer(value, &number);
        return number;
    }
    char buffer[16];
    int length = sizeof buffer;
    const char *text = value->text(value, buffer, &length);
    static const char *const words[] = {"OFF", "ON", "FALSE", "TRUE", "0", "1"};
    for (size_t i = 0; text && i < sizeof words / sizeof *words; i++) {
        if ((size_t)length == strlen(words[i]) && strncasecmp(text, words[i], (size_t)length) == 0) {
            number = (long long)(i % 2);
        }
    }
    return number;
}

#define OF_SESSION(name, flags, first, most, comment)                                                                                      \
    { {VARIABLE_NUMBER | VARIABLE_OF_SESSION | (flags), name, comment, NULL, NULL}, -1, first, 0, most, 0, NULL }

#define REMEMBERED(name) OF_SESSION(name, VARIABLE_HIDDEN | VARIABLE_NO_OPTION, 0, UINT64_MAX, "")

struct session_variable session_variables[SESSION_VALUES] = {
    [SESSION_SYNC_WAIT] = OF_SESSION("sync_wait", 0, 7, 15, "0: a statement does not wait for what was committed on other nodes"),
    [SESSION_BEGAN_AT] = REMEMBERED("began_at"),
    [SESSION_CATCHES_UP_TO] = REMEMBERED("catches_up_to"),
    [SESSION_SAW_EMPTY_TABLE_AT] = REMEMBERED("saw_empty_table_at"),
    [SESSION_SUSPICIOUS_WARNINGS] = REMEMBERED("suspicious_warnings"),
    [SESSION_EARLIER_CONDITIONS] = REMEMBERED("earlier_conditions"),
    [SESSION_EARLIER_LONG_KEYS] = REMEMBERED("earlier_long_keys"),
    [SESSION_ID] = REMEMBERED("connection_id"),
    [SESSION_LOCKED_WITH] = REMEMBERED("locked_with"),
    [SESSION_TABLE_GLOBALS] = REMEMBERED("table_globals"),
    [SESSION_OWN_DEFAULT_ENGINE] = REMEMBERED("own_default_engine"),
    [SESSION_OWN_PRINTING] = REMEMBERED("own_printing"),
    [SESSION_DEFINES_OTHER_ENGINE] = REMEMBERED("defines_other_engine"),
    [SESSION_OWN_LOG_SETTINGS] = REMEMBERED("own_log_settings"),
    [SESSION_PREPARES_AS] = REMEMBERED("prepares_as"),
    [SESSION_RUNS_PREPARED] = REMEMBERED("runs_prepared"),
    [SESSION_UNUSUAL_SETTINGS] = REMEMBERED("unusual_settings"),
    [SESSION_OPENS_SINCE] = REMEMBERED("opens_since"),
    [SESSION_STATEMENT_BEGAN_AT] = REMEMBERED("statement_began_at"),
    [SESSION_STATEMENT_FATE] = REMEMBERED("statement_fate"),
    [SESSION_HAS_UNKNOWN_ROWS] = REMEMBERED("has_unknown_rows"),
    [SESSION_FAILED_RANGES] = REMEMBERED("failed_ranges"),
    [SESSION_RUNNING_STATEMENTS] = REMEMBERED("running_statements"),
    [SESSION_STATEMENT_WRITES] = REMEMBERED("statement_writes"),
    [SESSION_MODES_THAT_ONLY_WARN] = REMEMBERED("modes_that_only_warn"),
    [SESSION_UNKNOWN_VARIABLES] = REMEMBERED("unknown_variables"),
    [SESSION_EARLIER_EVALUATIONS] = REMEMBERED("earlier_evaluations"),
    [SESSION_EVALUATION + VARIABLE_TIME_ZONE] = REMEMBERED("latest_time_zone"),
    [SESSION_EVALUATION + VARIABLE_SQL_MODE] = REMEMBERED("latest_sql_mode"),
    [SESSION_EVALUATION + VARIABLE_LOCALE] = REMEMBERED("latest_locale"),
    [SESSION_EVALUATION + VARIABLE_DIVISION_DIGITS] = REMEMBERED("latest_division_digits"),
    [SESSION_EVALUATION + VARIABLE_WEEK_FORMAT] = REMEMBERED("latest_week_format"),
    [SESSION_EVALUATION + VARIABLE_ENCRYPTION_MODE] = REMEMBERED("latest_encryption_mode"),
    [SESSION_EVALUATION + VARIABLE_PACKET_LIMIT] = REMEMBERED("latest_packet_limit"),
};

uint64_t *session_value(THD *thread, enum session_value which) {
    return session_variables[which].resolve(thread, session_variables[which].offset);
}
