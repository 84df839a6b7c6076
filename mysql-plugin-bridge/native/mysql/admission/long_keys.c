// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

#include "long_keys.h"

#include "mysql/server/errand.h"
#include "mysql/server/errors.h"
#include "mysql/server/settings.h"
#include "sql/statement.h"
#include "strict.h"

static const char FUNCTIONAL_KEYS[] =
    "SELECT 1 FROM information_schema.statistics WHERE table_schema = ? AND table_name = ? AND column_name IS NULL";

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
    if (found) {
        *suspicious = server_computed_number(thread, VARIABLE_WARNING_COUNT) + 1;
    }
    return true;
}

bool long_keys_allow(THD *thread) {
    const uint64_t suspicious = *session_value(thread, SESSION_SUSPICIOUS_WARNINGS);
    return suspicious == 0 || server_computed_number(thread, VARIABLE_WARNING_COUNT) < suspicious ||
           strict_allows("The statement has a warning, and its table has a functional index. If the server has shortened that index, all "
                         "nodes would crash. Run the statement with STRICT_TRANS_TABLES in sql_mode");
}
