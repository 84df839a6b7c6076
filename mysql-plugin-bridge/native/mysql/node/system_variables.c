// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

#include "system_variables.h"

#include "mysql/admission/local_work.h"
#include "mysql/admission/persist.h"
#include "mysql/server/settings.h"
#include "node.h"
#include "wsrep/api.h"

#include <stdlib.h>
#include <string.h>

static char *shown_options; // under the server's lock for global variables, once the node has started
static char *sst_method;
static unsigned long schema_change_method;

// Takes `options`.
static void show_options(char *options) {
    if (options) {
        __atomic_store_n(&settings.provider_options, options, __ATOMIC_RELEASE);
        free(__atomic_exchange_n(&shown_options, options, __ATOMIC_ACQ_REL));
    }
}

void settings_show_options(void) { show_options(provider_options_get(node_wsrep())); }

static int refuse(const char *variable, const char *why) {
    server_raise(ER_WRONG_VALUE_FOR_VAR, "Variable '%s' can't be set: %s", variable, why);
    return 1;
}

// NULL, or why the options are refused.
static const char *set_options(const char *options) {
    if (!*server.has_started) { // the server applies mysqld-auto.cnf
        persisted_options_load(options);
        return NULL;
    }
    const char *refusal = persist_is_running() ? persisted_options_prepare(options) : NULL;
    if (!refusal && (!node_provider() || provider_options_set(node_wsrep(), options) != WSREP_OK)) {
        refusal = "the server's error log has the reason";
    }
    return refusal;
}

// The sidecar is asked in the checks: during an update the server holds a lock that every new connection needs.
static int check_options(THD *thread, void *variable, void *checked, struct assigned *value) {
    (void)thread, (void)variable;
    char buffer[256];
    int length = sizeof buffer;
    const char *text = value->text(value, buffer, &length);
    char *options = text ? strndup(text, (size_t)length) : NULL;
    const char *refusal = options ? set_options(options) : "it is a text such as 'name=value; name=value'";
    free(options);
    *(char **)checked = NULL;
    return refusal ? refuse("wsrep_provider_options", refusal) : 0;
}

static void update_options(THD *thread, void *variable, void *value, const void *checked) {
    (void)thread, (void)variable, (void)value, (void)checked;
    if (persisted_options_prepared()) {
        show_options(strdup(persisted_options_prepared()));
    } else if (node_provider()) {
        settings_show_options();
    }
}

static int check_desync(THD *thread, void *variable, void *checked, struct assigned *value) {
    (void)thread, (void)variable;
    const long long wanted = settings_truth_of(value);
    if (wanted != 0 && wanted != 1) {
        return refuse("wsrep_desync", "it is ON or OFF");
    }
    if (persist_is_running()) { // the audit event that refuses this comes after the check, when the node would be desynced already
        return refuse("wsrep_desync", "it ends with the server, and is not persisted. Use SET GLOBAL");
    }
    if (wanted != settings.desync && (!node_provider() || (wanted ? provider_desync : provider_resync)(node_wsrep()) != WSREP_OK)) {
        return refuse("wsrep_desync", "this node is not in the primary component");
    }
    *(bool *)checked = wanted;
    return 0;
}

#define TEXT(name, place, fallback, comment)                                                                                               \
    &(struct text_variable) { {VARIABLE_TEXT | VARIABLE_READ_ONLY, name, comment, NULL, NULL}, &(place), fallback }
#define TRUTH(name, flags, place, fallback, comment)                                                                                       \
    &(struct bool_variable) { {VARIABLE_BOOL | VARIABLE_VALUE_OPTIONAL | (flags), name, comment, NULL, NULL}, &(place), fallback }

void *settings_variables[] = {
    TEXT("cluster_address", settings.cluster_address, "", "gcomm:// and the nodes' addresses. Empty: the server is no node"),
    TEXT("cluster_name", settings.cluster_name, "my_wsrep_cluster", "The same on all nodes"),
    TEXT("node_name", settings.node_name, "", "Empty: the host's name"),
    TEXT("node_address", settings.node_address, "", "Where other nodes reach this one: host[:port]"),
    TEXT("node_incoming_address", settings.node_incoming_address, "AUTO", "Where clients and joiners reach this server: host[:port]"),
    TEXT("sst_donor", settings.sst_donor, "", "Names of the nodes that may give this one a snapshot"),
    TEXT("sst_method", sst_method, "clone", "Snapshots are made by the clone plugin, whatever this says"),
    TEXT("sst_receive_address", settings.sst_receive_address, "AUTO", "Where a joiner waits for its donor's word: host[:port]"),
    &(struct text_variable){{VARIABLE_TEXT, "provider_options", "name=value; ...", check_options, update_options},
                            &settings.provider_options, ""},
    &(struct number_variable){{VARIABLE_NUMBER | VARIABLE_READ_ONLY, "slave_threads", "Appliers", NULL, NULL},
                              &settings.appliers, 4, 1, APPLIERS_MAX, 0},
    &(struct enum_variable){{VARIABLE_ENUM, "reject_queries", "ALL: clients get error 1047", NULL, NULL}, &settings.reject_queries,
                            REJECT_NONE, &(struct enum_names){2, "", (const char *[]){"NONE", "ALL", NULL}, NULL}},
    &(struct enum_variable){{VARIABLE_ENUM, "OSU_method", "TOI: DDL has one place in the order. Tools ask for this", NULL, NULL},
                            &schema_change_method, 0, &(struct enum_names){1, "", (const char *[]){"TOI", NULL}, NULL}},
    &(struct enum_variable){{VARIABLE_ENUM, "strict_mode", "ENFORCING: refuse what can make nodes differ. PERMISSIVE: warn", NULL, NULL},
                            &settings.strict_mode, STRICT_ENFORCING,
                            &(struct enum_names){3, "", (const char *[]){"OFF", "PERMISSIVE", "ENFORCING", NULL}, NULL}},
    &(struct bool_variable){{VARIABLE_BOOL | VARIABLE_NO_OPTION, "desync", "Nobody waits for this node", check_desync, NULL},
                            &settings.desync, false},
    &local_work_variable,
    TRUTH("new_cluster", VARIABLE_READ_ONLY, settings.new_cluster, false, "This start begins the cluster"),
    TRUTH("auto_increment_control", 0, settings.auto_increment_control, true, "Set auto_increment_* beside nodes of release 1.0.0"),
    TRUTH("preserve_commit_order", VARIABLE_READ_ONLY, settings.preserve_commit_order, true, "Commit in the group's order"),
    TRUTH("snapshot_isolation", VARIABLE_READ_ONLY, settings.snapshot_isolation, false, "REPEATABLE READ is snapshot isolation"),
    TRUTH("sst_donor_rejects_queries", 0, settings.donor_rejects_queries, false, "A donor answers clients with error 1047"),
    &session_variables[SESSION_SYNC_WAIT],
    &session_variables[SESSION_BEGAN_AT],
    &session_variables[SESSION_CATCHES_UP_TO],
    &session_variables[SESSION_SAW_EMPTY_TABLE_AT],
    &session_variables[SESSION_SUSPICIOUS_WARNINGS],
    &session_variables[SESSION_EARLIER_CONDITIONS],
    &session_variables[SESSION_EARLIER_LONG_KEYS],
    &session_variables[SESSION_ID],
    &session_variables[SESSION_LOCKED_WITH],
    &session_variables[SESSION_TABLE_GLOBALS],
    &session_variables[SESSION_OWN_DEFAULT_ENGINE],
    &session_variables[SESSION_OWN_PRINTING],
    &session_variables[SESSION_DEFINES_OTHER_ENGINE],
    &session_variables[SESSION_OWN_LOG_SETTINGS],
    &session_variables[SESSION_PREPARES_AS],
    &session_variables[SESSION_RUNS_PREPARED],
    &session_variables[SESSION_UNUSUAL_SETTINGS],
    &session_variables[SESSION_OPENS_SINCE],
    &session_variables[SESSION_STATEMENT_BEGAN_AT],
    &session_variables[SESSION_STATEMENT_FATE],
    &session_variables[SESSION_HAS_UNKNOWN_ROWS],
    &session_variables[SESSION_FAILED_RANGES],
    &session_variables[SESSION_RUNNING_STATEMENTS],
    &session_variables[SESSION_STATEMENT_WRITES],
    &session_variables[SESSION_MODES_THAT_ONLY_WARN],
    &session_variables[SESSION_UNKNOWN_VARIABLES],
    &session_variables[SESSION_EARLIER_EVALUATIONS],
    &session_variables[SESSION_EVALUATION + VARIABLE_TIME_ZONE],
    &session_variables[SESSION_EVALUATION + VARIABLE_SQL_MODE],
    &session_variables[SESSION_EVALUATION + VARIABLE_LOCALE],
    &session_variables[SESSION_EVALUATION + VARIABLE_DIVISION_DIGITS],
    &session_variables[SESSION_EVALUATION + VARIABLE_WEEK_FORMAT],
    &session_variables[SESSION_EVALUATION + VARIABLE_ENCRYPTION_MODE],
    &session_variables[SESSION_EVALUATION + VARIABLE_PACKET_LIMIT],
    NULL};
