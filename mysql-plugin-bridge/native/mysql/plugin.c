// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

// What the server finds in libcarillon_mysql.so: the plugin "wsrep", and an audit plugin by which that one hears of statements.
#include "base/restore_marker.h"
#include "base/symbols.h"
#include "mysql/admission/admission.h"
#include "mysql/admission/clients.h"
#include "mysql/admission/local_work.h"
#include "mysql/admission/persist.h"
#include "mysql/commit/catalog.h"
#include "mysql/commit/commits.h"
#include "mysql/endpoint/logins.h"
#include "mysql/node/ending.h"
#include "mysql/node/keeper.h"
#include "mysql/node/node.h"
#include "mysql/node/position.h"
#include "mysql/node/shown.h"
#include "mysql/node/system_variables.h"
#include "mysql/replica/channels.h"
#include "mysql/server/settings.h"
#include "mysql/statements/kinds.h"
#include "wsrep/event_scheduler.h"

#include <stdlib.h>
#include <unistd.h>

EXPORT const struct outcome_service *rpl_transaction_ctx_service = (void *)0x0100;
EXPORT const struct session_service *srv_session_service = (void *)0x0100;
EXPORT const struct session_info_service *srv_session_info_service = (void *)0x0100;
EXPORT const struct security_service *security_context_service = (void *)0x0101;
EXPORT const struct command_service *command_service = (void *)0x0100;

// The server waits for all sessions before it unloads plugins, so the plugin's own must end here.
static int before_shutdown(void *parameters) {
    (void)parameters;
    event_scheduler_stop(node_provider());
    node_stop();
    return 0;
}

static struct transaction_observer transactions = {.length = sizeof transactions,
                                                   .begin = admission_begin,
                                                   .before_dml = admission_write,
                                                   .before_commit = commits_before,
                                                   .after_commit = commits_after,
                                                   .after_rollback = commits_rolled_back};
static struct state_observer states = {.length = sizeof states, .before_shutdown = before_shutdown};
static struct receiver_observer receivers = {.length = sizeof receivers, .thread_starts = channels_receiver_starts};

// A server may go on without a plugin whose start fails, and would then take writes that no other node gets.
static _Noreturn void refuse_start(void) { _exit(EXIT_FAILURE); }

// mysqld --initialize reads the same my.cnf, and exits before it serves a client. It needs the plugin only to know the plugin's variables.
static bool is_initializing(void) {
    const bool *initializes = symbol_address(SYMBOL_OPT_INITIALIZE);
    return initializes && *initializes;
}

// The service first looks the session up, and the frames of that search may reach the object that statement_stack.h protects.
static const struct command_service *direct_commands(void) {
    static struct command_service direct;
    return symbol_bind(&direct.run, SYMBOL_SESSION_EXECUTE_COMMAND) ? &direct : command_service;
}

static int start(void *plugin) {
    server.outcome = rpl_transaction_ctx_service;
    server.session = srv_session_service;
    server.session_info = srv_session_info_service;
    server.security = security_context_service;
    if (!server_bind(plugin)) {
        refuse_start();
    }
    server.command = direct_commands();
    if (is_initializing()) {
        return 0;
    }
    if (restore_marker_forbids_start()) {
        server_log(WSREP_LOG_ERROR, "This node does not start on the data of an unfinished restore. Run carillon restore again, "
                   "or carillon restore --finish for a standby");
        refuse_start();
    }
    settings.is_on = settings.cluster_address && *settings.cluster_address;
    local_work_start();
    if (!settings.is_on) {
        server_log(WSREP_LOG_WARN, "wsrep_cluster_address is empty: this server is no node, and replicates nothing");
        if (!position_stands_alone(".")) { // the server works in its data directory
            refuse_start();
        }
        return 0;
    }
    server_log(WSREP_LOG_INFO, "Carillon " CARILLON_VERSION " in MySQL %s", server.version_text);
    (void)event_scheduler_take_switch();
    kinds_learn();
    channels_defer();
    ending_prepare();
    if (server.observe_transactions(&transactions, plugin) || server.observe_state(&states, plugin) ||
        server.observe_receivers(&receivers, plugin) || !keeper_start()) {
        server_log(WSREP_LOG_ERROR, "The server does not let the plugin observe its transactions");
        refuse_start();
    }
    return 0;
}

// A start that is given up, as for a port in use, comes here without a shutdown.
static int stop(void *plugin) {
    if (settings.is_on) {
        node_stop();
        keeper_join();
        server.ignore_receivers(&receivers, plugin);
        server.ignore_state(&states, plugin);
        server.ignore_transactions(&transactions, plugin);
        catalog_forget();
    }
    return 0;
}

static int on_audit_event(THD *thread, int event_class, const void *event) {
    if (!mysql_clients_follow(thread, event_class, event)) {
        return 1;
    }
    if (event_class == AUDIT_CONNECTION) {
        return *(const int *)event != AUDIT_DISCONNECTS && !logins_admit(thread, event);
    }
    if (event_class == AUDIT_PARSE) {
        return admission_parse(thread, event);
    }
    if (event_class == AUDIT_COMMAND && ((const struct audit_command *)event)->subclass == AUDIT_COMMAND_START) {
        return admission_command(thread, event);
    }
    if (!persist_admits(event_class, event)) {
        return 1;
    }
    return event_class == AUDIT_VARIABLE ? 0 : admission_audit(thread, event_class, event);
}

static int replication = REPLICATION_INTERFACE_VERSION;
static struct audit_descriptor audit = {
    AUDIT_INTERFACE_VERSION, admission_release, on_audit_event,
    {[AUDIT_PARSE] = AUDIT_BEFORE_PARSE, [AUDIT_VARIABLE] = AUDIT_VARIABLE_SET, [AUDIT_COMMAND] = AUDIT_COMMAND_START | AUDIT_COMMAND_END,
     [AUDIT_QUERY] = AUDIT_QUERY_START | AUDIT_QUERY_END,
     [AUDIT_CONNECTION] = AUDIT_LOGIN_BEGINS | AUDIT_LOGIN_ENDS | AUDIT_USER_CHANGED | AUDIT_DISCONNECTS}};

#define AUTHOR "The Carillon authors"
// mysqld --initialize ignores plugin_load_add, and obeys early_plugin_load.
#define PLUGIN_ALLOW_EARLY 4
#define ONLY_AT_START (PLUGIN_NO_INSTALL | PLUGIN_NO_UNINSTALL | PLUGIN_ALLOW_EARLY)

EXPORT int _mysql_plugin_interface_version_ = PLUGIN_INTERFACE_VERSION;
EXPORT int _mysql_sizeof_struct_st_plugin_ = sizeof(struct plugin_descriptor);
EXPORT struct plugin_descriptor _mysql_plugin_declarations_[] = {
    {PLUGIN_REPLICATION, &replication, "wsrep", AUTHOR, "Synchronous multi-master replication by Carillon", PLUGIN_LICENSE_GPL, start, NULL,
     stop, 0x0001, shown_status, settings_variables, NULL, ONLY_AT_START},
    {PLUGIN_AUDIT, &audit, "carillon_statements", AUTHOR, "Tells the plugin wsrep of statements", PLUGIN_LICENSE_GPL, NULL, NULL, NULL,
     0x0001, NULL, NULL, NULL, ONLY_AT_START},
    {0}};
