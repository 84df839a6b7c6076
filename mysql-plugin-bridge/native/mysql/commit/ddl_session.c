// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

#include "ddl_session.h"

#include "evaluation.h"
#include "mysql/admission/numbered_rows.h"
#include "mysql/apply/annotation.h"
#include "mysql/apply/globals.h"
#include "mysql/server/errand.h"
#include "mysql/server/own_variables.h"
#include "mysql/server/settings.h"
#include "mysql/server/table_globals.h"
#include "mysql/statements/names.h"
#include "sql/table_ddl.h"

#include <stdio.h>
#include <stdlib.h>

#define MAY_GRANT "SELECT @@automatic_sp_privileges AND NOT EXISTS (SELECT 1 FROM information_schema."

static void on_truth(void *truth, const char *const *row) { *(bool *)truth = *row[0] == '1'; }

struct question {
    uint32_t session_id;
    struct text *fields;
};

static bool read_variables(struct sql *sql, void *context) {
    const struct question *question = context;
    return own_variables_read(sql, question->session_id, question->fields);
}

bool ddl_session_add_variables(uint32_t thread_id, struct text *fields) {
    return errand_run(read_variables, &(struct question){thread_id, fields});
}

static void on_database_collation(void *fields, const char *const *row) { annotation_add(fields, "collation_database", row[0]); }

// A parameter of a routine gets the collation that the database had when the session chose it, which the event does not tell. So does
// CONVERT TO CHARACTER SET DEFAULT.
static bool add_database_collation(uint32_t thread_id, struct text *fields) {
    char id[16];
    snprintf(id, sizeof id, "%u", thread_id);
    return errand_select(on_database_collation, fields,
                         "SELECT variable_value FROM performance_schema.variables_by_thread WHERE variable_name = 'collation_database' "
                         "AND thread_id = (SELECT thread_id FROM performance_schema.threads WHERE processlist_id = CAST(? AS UNSIGNED))",
                         (const char *[]){id});
}

// Bits of SESSION_TABLE_GLOBALS. The number of the row format is in the lowest two, from 1 on.
enum { ROW_FORMAT_BITS = 3, HAS_FILE_PER_TABLE = 4 };

static void on_table_globals(void *globals, const char *const *row) {
    *(uint64_t *)globals = strtoul(row[0], NULL, 10) | (*row[1] == '1' ? HAS_FILE_PER_TABLE : 0);
}

bool ddl_session_note_table_globals(THD *thread) {
    uint64_t *noted = session_value(thread, SESSION_TABLE_GLOBALS);
    ddl_session_forget_table_globals(thread);
    table_globals_enter(GLOBALS_CLIENT);
    const bool ok = errand_select(on_table_globals, noted, "SELECT FIELD(@@innodb_default_row_format, 'redundant', 'compact', 'dynamic'), "
                                  "@@innodb_file_per_table", NULL);
    if (!*noted) {
        table_globals_leave(GLOBALS_CLIENT);
    }
    return ok;
}

void ddl_session_forget_table_globals(THD *thread) {
    uint64_t *noted = session_value(thread, SESSION_TABLE_GLOBALS);
    if (*noted) {
        *noted = 0;
        table_globals_leave(GLOBALS_CLIENT);
    }
}

static void on_stopword_table(void *fields, const char *const *row) {
    annotation_add(fields, GLOBALS_PREFIX "innodb_ft_server_stopword_table", row[0]);
}

bool ddl_session_add_table_globals(THD *thread, struct text *fields) {
    static const char *const row_formats[] = {NULL, "redundant", "compact", "dynamic"};
    uint64_t *noted = session_value(thread, SESSION_TABLE_GLOBALS);
    if (!*noted && !ddl_session_note_table_globals(thread)) {
        return false;
    }
    if (*noted & ROW_FORMAT_BITS) {
        annotation_add(fields, GLOBALS_PREFIX "innodb_default_row_format", row_formats[*noted & ROW_FORMAT_BITS]);
        annotation_add_number(fields, GLOBALS_PREFIX "innodb_file_per_table", !!(*noted & HAS_FILE_PER_TABLE));
    }
    ddl_session_forget_table_globals(thread);
    return errand_select(on_stopword_table, fields, "SELECT @@innodb_ft_server_stopword_table", NULL);
}

static const void *global(enum server_variable variable) { return server.global_place(server.variables[variable]); }

// The event names the time zone only if the statement has used it so far, and the rows of CREATE TABLE ... SELECT are computed later.
static void add_time_zone(THD *thread, const struct statement *statement, struct text *fields) {
    const struct table_ddl ddl = table_ddl_read(statement);
    if (ddl.opens_transaction && ddl.has_expressions) {
        struct text all = {0};
        const struct evaluation evaluation = evaluation_of_session(thread);
        evaluation_annotate(&evaluation, &all);
        if (!all.failed) {
            annotation_add(fields, "time_zone", annotation_value(&all, "time_zone"));
        }
        fields->failed |= all.failed;
        text_free(&all);
    }
}

static bool add_account_part(THD *thread, const char *option, const char *name, struct text *fields) {
    void *context = NULL;
    struct server_text value = {"", 0};
    const bool ok = !server.security->get(thread, &context) && !server.security->get_option(context, option, &value);
    text_format(fields, "%s%c%.*s%c", name, 0, (int)value.length, value.length ? value.at : "", 0);
    return ok;
}

static bool lacks_access(THD *thread, const char *database, const char *routine, enum routine_type type) {
    const unsigned access = ACCESS_EXECUTE | ACCESS_ALTER_ROUTINE;
    return server.lacks_access_by_type ? server.lacks_access_by_type(thread, access, database, routine, type, true)
                                       : server.lacks_routine_access(thread, access, database, routine, type == ROUTINE_PROCEDURE, true);
}

// After the commit the server grants EXECUTE and ALTER ROUTINE to a creator who lacks them, and logs nothing of that. Whether the creator
// lacks them depends on the roles that are active in this session, so only the origin can tell.
static bool add_creator(THD *thread, const struct statement *statement, const char *database, struct text *fields) {
    struct text names = {0};
    statement_add_objects(statement, database, &names);
    const char *its_database = NULL;
    const char *routine = NULL;
    bool ok = names_next(&names, &its_database, &routine);
    const struct token object = statement_object(statement);
    const enum routine_type kind = token_is(object, "PROCEDURE ") ? ROUTINE_PROCEDURE
                                   : token_is(object, "LIBRARY ") ? ROUTINE_LIBRARY
                                                                  : ROUTINE_FUNCTION;
    const char *type = kind == ROUTINE_PROCEDURE ? "PROCEDURE" : kind == ROUTINE_LIBRARY ? "LIBRARY" : "FUNCTION";
    bool may_grant = false;
    ok = ok && errand_select(on_truth, &may_grant,
                             kind == ROUTINE_LIBRARY ? MAY_GRANT "libraries WHERE library_schema = ? AND library_name = ?)"
                                                     : MAY_GRANT "routines WHERE routine_schema = ? AND routine_name = ? AND "
                                                                 "routine_type = ?)",
                             (const char *[]){its_database, routine, type});
    if (ok && may_grant && !server.lacks_routine_access && !server.lacks_access_by_type) {
        server_raise(ER_NOT_SUPPORTED_YET, "This build of MySQL does not tell Carillon which privileges a routine's creator gets. Set "
                     "automatic_sp_privileges=OFF on all nodes, and grant EXECUTE yourself");
        ok = false;
    }
    if (ok && may_grant && lacks_access(thread, its_database, routine, kind)) {
        annotation_add(fields, "routine_type", type);
        annotation_add(fields, "routine_database", its_database);
        annotation_add(fields, "routine", routine);
        ok = add_account_part(thread, "priv_user", "creator", fields) && add_account_part(thread, "priv_host", "creator_host", fields);
    }
    text_free(&names);
    return ok;
}

// A replica thread has all privileges itself. The server judges the account that has created the routine on the source, if it exists here.
static bool add_creator_at_source(THD *thread, const struct statement *statement, const struct query *query, struct text *fields) {
    const struct security_service *security = server.security;
    void *own = NULL;
    void *creator = NULL;
    if (security->get(thread, &own) || security->create(&creator)) {
        return false;
    }
    bool ok = true;
    if (!security->find_account(creator, query->user, query->host, query->host, query->database)) {
        ok = !security->set(thread, creator) && add_creator(thread, statement, query->database, fields);
        security->set(thread, own);
    }
    security->destroy(creator);
    return ok;
}

void ddl_session_annotate(THD *thread, uint32_t thread_id, enum statement_kind kind, const struct statement *statement,
                          const struct query *query, struct text *fields) {
    bool ok = true;
    if (kind == STATEMENT_NEW_ROUTINE) {
        ok = (server.is_replica_thread(thread) ? add_creator_at_source(thread, statement, query, fields)
                                               : add_creator(thread, statement, query->database, fields)) &&
             ddl_session_add_variables(thread_id, fields) && add_database_collation(thread_id, fields);
    } else if (kind == STATEMENT_ACCOUNT) {
        // No errand here: the statement holds the lock of the privileges' cache, for which an errand before it may be waiting.
        if (*(const bool *)global(VARIABLE_PARTIAL_REVOKES)) {
            annotation_add(fields, "partial_revokes", "ON");
        }
        annotation_add_number(fields, GLOBALS_PREFIX "password_history", *(const uint32_t *)global(VARIABLE_PASSWORD_HISTORY));
        annotation_add_number(fields, GLOBALS_PREFIX "password_reuse_interval", *(const uint32_t *)global(VARIABLE_PASSWORD_REUSE_DAYS));
    } else if ((kind == STATEMENT_ROUTINE || kind == STATEMENT_DATABASE) && statement_begins_with(statement, "DROP ")) {
        annotation_add_number(fields, GLOBALS_PREFIX "automatic_sp_privileges", *(const bool *)global(VARIABLE_GRANTS_TO_CREATORS));
    } else if (statement_begins_with(statement, "CREATE ALTER TRUNCATE ")) {
        ok = ddl_session_add_variables(thread_id, fields) &&
             (!statement_has_pair(statement, "SET CHARSET ", "DEFAULT ") || add_database_collation(thread_id, fields));
        add_time_zone(thread, statement, fields);
    }
    if (kind == STATEMENT_TABLE && !statement_begins_with(statement, "RENAME ")) {
        ok = ok && ddl_session_add_table_globals(thread, fields) && numbered_rows_annotate(fields);
    }
    fields->failed |= !ok;
}
