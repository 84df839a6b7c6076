// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

#include "local_work.h"

#include "mysql/node/node.h"
#include "mysql/server/settings.h"

#include <string.h>

static bool *place_of(THD *thread) { return local_work_variable.resolve(thread, local_work_variable.offset); }

static void set_logging(THD *thread, bool is_on) {
    uint64_t *options = (uint64_t *)server.session_place(server.variables[VARIABLE_OPTIONS], thread);
    *options = is_on ? *options | OPTION_BINARY_LOG : *options & ~(uint64_t)OPTION_BINARY_LOG;
}

static bool has_grant(void *context, const char *privilege) { return server.has_grant(context, privilege, strlen(privilege)).is_granted; }

// The same accounts may set sql_log_bin.
static bool is_privileged(THD *thread) {
    void *context = NULL;
    bool is_super = false;
    return !server.security->get(thread, &context) && !server.security->get_option(context, "privilege_super", &is_super) &&
           (is_super || has_grant(context, "SYSTEM_VARIABLES_ADMIN") || has_grant(context, "SESSION_VARIABLES_ADMIN"));
}

// Otherwise the other nodes would get a part of a transaction. False: the client has its error.
static bool may_become(THD *thread, bool is_on) {
    const bool may = is_on == *place_of(thread) || (!server.options(thread, OPTION_BEGIN) && !server.has_transaction(thread) &&
                                                    *session_value(thread, SESSION_RUNNING_STATEMENTS) <= 1);
    if (!may) {
        server_raise(ER_CANT_DO_THIS_DURING_AN_TRANSACTION, "wsrep_on cannot change within a transaction, function or trigger. Commit or "
                     "roll back first");
    }
    return may;
}

static int check(THD *thread, void *variable, void *checked, struct assigned *value) {
    (void)variable;
    const long long wanted = settings_truth_of(value);
    if (wanted != 0 && (wanted != 1 || !settings.is_on)) {
        server_raise(ER_WRONG_VALUE_FOR_VAR, "Variable 'wsrep_on' can't be set: it is OFF, or ON in a server with a wsrep_cluster_address");
        return 1;
    }
    if (wanted == 0 && settings.is_on && !is_privileged(thread)) {
        server_raise(ER_SPECIFIC_ACCESS_DENIED_ERROR, "Access denied; wsrep_on = OFF needs the privilege SESSION_VARIABLES_ADMIN");
        return 1;
    }
    *(bool *)checked = wanted;
    return !may_become(thread, wanted);
}

// The check knows no scope, and the server leaves it out for DEFAULT.
static void update(THD *thread, void *variable, void *place, const void *checked) {
    (void)variable;
    const bool wanted = *(const bool *)checked;
    if (wanted == *(bool *)place) {
        return;
    }
    if (place == place_of(NULL)) {
        server_raise(ER_WRONG_VALUE_FOR_VAR, "The global value of wsrep_on follows from wsrep_cluster_address. Use SET SESSION wsrep_on");
    } else if (may_become(thread, wanted)) {
        *(bool *)place = wanted;
        set_logging(thread, wanted);
    }
}

struct session_flag local_work_variable = {
    {VARIABLE_BOOL | VARIABLE_OF_SESSION | VARIABLE_NO_OPTION, "on", "OFF: the session works on this server alone", check, update},
    -1, false, NULL};

void local_work_start(void) { *place_of(NULL) = local_work_variable.fallback = settings.is_on; }

// The server's upgrade and an init_file run before it can be a node. For them sql_log_bin keeps its meaning.
void local_work_follow(THD *thread) {
    if (!*place_of(thread)) {
        set_logging(thread, false);
    } else if (*server.has_started && !server_flag(thread, VARIABLE_LOGS_CHANGES)) {
        set_logging(thread, true);
    }
}

// The commands of that release repair a node in such a session, and their rows must not reach the other nodes.
bool local_work_allows_change(THD *thread) {
    const bool allows = server_flag(thread, VARIABLE_LOGS_CHANGES) || !node_has_older_peer();
    if (!allows) {
        server_raise(ER_NOT_SUPPORTED_YET, "While a member has Carillon 1.0.0, this node takes no changes with sql_log_bin=0. Run SET "
                     "sql_log_bin=1 to change all nodes, or SET wsrep_on=OFF to change this one alone");
    }
    return allows;
}
