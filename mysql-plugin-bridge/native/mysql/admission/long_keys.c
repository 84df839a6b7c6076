// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

#include "long_keys.h"

#include "mysql/server/errand.h"
#include "mysql/server/errors.h"
#include "mysql/server/settings.h"
#include "sql/statement.h"
#include "strict.h"

#include <stdio.h>
#include <stdlib.h>

static const char FUNCTIONAL_KEYS[] =
    "SELECT 1 FROM information_schema.statistics WHERE table_schema = ? AND table_name = ? AND column_name IS NULL";

// The performance schema counts a session's warnings together with its errors. 1071 is "Specified key was too long".
static const char CONDITIONS[] =
    "SELECT CAST(SUM(sum_error_raised) AS UNSIGNED), CAST(SUM(IF(error_number = 1071, sum_error_raised, 0)) AS UNSIGNED) "
    "FROM performance_schema.events_errors_summary_by_thread_by_error WHERE thread_id = PS_THREAD_ID(CAST(? AS UNSIGNED))";

struct conditions {
    uint64_t all;
    uint64_t long_keys;
};

static void on_conditions(void *conditions, const char *const *fields) {
    *(struct conditions *)conditions = (struct conditions){strtoull(fields[0], NULL, 10), strtoull(fields[1], NULL, 10)};
}

// False: the client has its error.
static bool count_conditions(THD *thread, struct conditions *conditions) {
    char id[24];
    snprintf(id, sizeof id, "%llu", (unsigned long long)*session_value(thread, SESSION_ID));
    *conditions = (struct conditions){0};
    const bool is_answered = errand_select(on_conditions, conditions, CONDITIONS, (const char *[]){id});
    if (!is_answered) {
        error_not_ready();
    }
    return is_answered;
}

static void on_functional_key(void *found, const char *const *fields) {
    (void)fields;
    *(bool *)found = true;
}

bool long_keys_watch(THD *thread, const struct table_ddl *ddl, const struct text *tables) {
    uint64_t *suspicious = session_value(thread, SESSION_SUSPICIOUS_WARNINGS);
    *suspicious = 0;
    if (server_sql_mode(thread) & (MODE_STRICT_TRANS_TABLES | MODE_STRICT_ALL_TABLES)) {
        return true;
    }
    if (ddl->has_functional_key && ddl->selects) { // it uses the table before its commit
        return strict_allows("Without a strict sql_mode the server may shorten a functional index, and would then crash. Run the statement "
                             "with STRICT_TRANS_TABLES in sql_mode");
    }
    bool found = ddl->has_functional_key;
    const char *database = NULL;
    const char *table = NULL;
    if (!found && ddl->computes_rows && !ddl->creates && names_next(tables, &database, &table) &&
        !errand_select(on_functional_key, &found, FUNCTIONAL_KEYS, (const char *[]){database, table})) {
        error_not_ready();
        return false;
    }
    struct conditions before;
    if (!found || !count_conditions(thread, &before)) {
        return !found;
    }
    *suspicious = server_computed_number(thread, VARIABLE_WARNING_COUNT) + 1;
    *session_value(thread, SESSION_EARLIER_CONDITIONS) = before.all;
    *session_value(thread, SESSION_EARLIER_LONG_KEYS) = before.long_keys;
    return true;
}

bool long_keys_allow(THD *thread) {
    const uint64_t suspicious = *session_value(thread, SESSION_SUSPICIOUS_WARNINGS);
    if (suspicious == 0 || server_computed_number(thread, VARIABLE_WARNING_COUNT) < suspicious) {
        return true;
    }
    struct conditions now;
    if (!count_conditions(thread, &now)) {
        return false;
    }
    // If the performance schema has counted none of the warnings, then its instrument for errors is off, and any warning may be the one.
    const bool are_counted = now.all > *session_value(thread, SESSION_EARLIER_CONDITIONS);
    return (are_counted && now.long_keys == *session_value(thread, SESSION_EARLIER_LONG_KEYS)) ||
           strict_allows("The server may have shortened a key that is too long, and the table has a functional index. If it is that index, "
                         "all nodes would crash. Run the statement with STRICT_TRANS_TABLES in sql_mode");
}
