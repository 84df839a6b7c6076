// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

#include "parameter_values.h"

#include "mariadb/local_query.h"
#include "mariadb/server_classes.h"
#include "mariadb/vtable.h"
#include "server.h"
#include "system_tables.h"

enum { COMMAND_QUERY = 3, COMMAND_PREPARE = 22 };

static void (*clean_parameter)(void *parameter);
static void *log_variable;

static _Thread_local struct {
    const void *session;
    bool *has_log;
} changed;

static bool travels_as_text(void *session) {
    const int command = mariadb.protocol_command(session);
    return (command == COMMAND_QUERY || command == COMMAND_PREPARE) && mariadb.is_local(session) && mariadb.replicates(session) &&
           (mariadb_runs(session, "create_table alter_table ") ||
            (mariadb_runs(session, WRITES) && system_tables_are_written_by(session)));
}

// This is the last virtual function that a preparation calls.
static void clean(void *parameter) {
    clean_parameter(parameter);
    void *session = mariadb.session();
    if (session && !local_query_runs_here() && travels_as_text(session)) {
        bool *has_log = mariadb.session_value(log_variable, session, NULL);
        if (!*has_log) {
            *has_log = true;
            changed.session = session;
            changed.has_log = has_log;
        }
    }
}

void parameter_values_restore(const void *session) {
    if (session && changed.session == session) {
        *changed.has_log = false;
    }
    changed.session = NULL;
}

// A parameter's own function is inline, so that of another item shows its place.
bool parameter_values_install(void) {
    void *const *methods = server_class_methods("Item_param");
    const int index = server_class_index("Item_field", SYMBOL_FIELD_ITEM_CLEANUP);
    log_variable = mariadb_variable("slow_query_log");
    if (!methods || index < 0 || !log_variable) {
        return false;
    }
    *(void **)&clean_parameter = methods[index];
    return vtable_put(methods + index, (void *)clean);
}
