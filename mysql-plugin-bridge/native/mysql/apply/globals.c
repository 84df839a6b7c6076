// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

#include "globals.h"

#include "annotation.h"
#include "mysql/server/table_globals.h"
#include "sql/statement.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

static const char STOPWORD_TABLE[] = "innodb_ft_server_stopword_table";
static const char ROW_FORMAT[] = "innodb_default_row_format";
static const char FILE_PER_TABLE[] = "innodb_file_per_table";
static const char *const IMITATED[] = {ROW_FORMAT,         FILE_PER_TABLE,            STOPWORD_TABLE,
                                       "password_history", "password_reuse_interval", "automatic_sp_privileges"};

static const struct limit {
    enum server_error error;
    const char *variable;
    const char *lifted;
} LIMITS[] = {{ER_REGEXP_STACK_OVERFLOW, "regexp_stack_limit", "0"},
              {ER_REGEXP_TIME_OUT, "regexp_time_limit", "0"},
              {ER_MANDATORY_ROLE, "mandatory_roles", ""},
              {ER_SYSTEM_USER_IN_MANDATORY_ROLES, "mandatory_roles", ""}};

static char *read_global(struct sql *sql, const char *name) { return sql_value(sql, "SELECT @@global.%s", name); }

static bool assign(struct sql *sql, const char *name, const char *value) {
    struct text statement = {0};
    text_format(&statement, "SET GLOBAL %s = ", name);
    if (*value) {
        annotation_add_literal(&statement, value);
    } else {
        text_format(&statement, "DEFAULT");
    }
    const bool ok = sql_run_built(sql, &statement);
    text_free(&statement);
    return ok;
}

static bool builds_tables(const char *name) { return name == ROW_FORMAT || name == FILE_PER_TABLE; }

static bool has_changed_tables(const struct text *changed) {
    return annotation_value(changed, ROW_FORMAT) || annotation_value(changed, FILE_PER_TABLE);
}

// `changed` gets two pairs: the name with its former value, and the name with its new value.
static bool change(struct sql *sql, const char *name, const char *value, struct text *changed) {
    char *own = read_global(sql, name);
    const bool differs = own && strcmp(own, value) != 0;
    const bool enters = differs && builds_tables(name) && !has_changed_tables(changed);
    if (enters) {
        table_globals_enter(GLOBALS_APPLIER);
    }
    const bool ok = own && (!differs || assign(sql, name, value));
    if (ok && differs) {
        names_add(changed, name, own);
        names_add(changed, name, value);
    }
    if (enters && !has_changed_tables(changed)) {
        table_globals_leave(GLOBALS_APPLIER);
    }
    free(own);
    return ok;
}

bool globals_imitate(struct sql *sql, const struct text *annotation, struct text *changed) {
    bool ok = true;
    for (size_t i = 0; ok && i < sizeof IMITATED / sizeof *IMITATED; i++) {
        char field[64];
        snprintf(field, sizeof field, GLOBALS_PREFIX "%s", IMITATED[i]);
        const char *value = annotation_value(annotation, field);
        ok = !value || change(sql, IMITATED[i], value, changed);
        // The table may have been dropped since the origin got its name. Then the origin has done without it, too.
        if (!ok && IMITATED[i] == STOPWORD_TABLE && sql->error == ER_WRONG_VALUE_FOR_VAR) {
            ok = change(sql, STOPWORD_TABLE, "", changed);
        }
    }
    return ok;
}

static const struct limit *limit_of(unsigned error) {
    for (size_t i = 0; i < sizeof LIMITS / sizeof *LIMITS; i++) {
        if (LIMITS[i].error == error) {
            return &LIMITS[i];
        }
    }
    return NULL;
}

bool globals_have_limit(unsigned error, const struct text *changed) {
    const struct limit *limit = limit_of(error);
    return limit && !changed->failed && !annotation_value(changed, limit->variable);
}

bool globals_lift_limit(struct sql *sql, unsigned error, struct text *changed) {
    const struct limit *limit = limit_of(error);
    const bool ok = change(sql, limit->variable, limit->lifted, changed);
    if (ok && !annotation_value(changed, limit->variable)) { // it was lifted already, so there is no further try
        names_add(changed, limit->variable, limit->lifted);
        names_add(changed, limit->variable, limit->lifted);
    }
    return ok;
}

void globals_restore(struct sql *sql, struct text *changed) {
    if (changed->length == 0) {
        return;
    }
    const unsigned error = sql->error;
    char message[sizeof sql->message];
    memcpy(message, sql->message, sizeof message);
    for (const char *name = NULL, *value = NULL; names_next(changed, &name, &value);) {
        const char *former = value;
        char *now = names_next(changed, &name, &value) ? read_global(sql, name) : NULL;
        if (!now || (strcmp(now, value) == 0 && !assign(sql, name, former))) {
            server_log(WSREP_LOG_WARN, "An applier has changed %s for one write set, and cannot set it to '%s' again: %s", name, former,
                       sql->message);
        }
        free(now);
    }
    if (has_changed_tables(changed)) {
        table_globals_leave(GLOBALS_APPLIER);
    }
    sql->error = error;
    memcpy(sql->message, message, sizeof message);
    text_free(changed);
}
