// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

#include "commit_settings.h"

#include "base/symbols.h"

#include <pthread.h>
#include <string.h>

enum { SCOPE_GLOBAL = 2 };

static const unsigned *redo_setting; // a long in some series, whose value fits into the low half

static bool is_on(enum symbol setting) {
    const char *value = symbol_address(setting);
    return value && *value;
}

static void *find_variable(const char *name) {
    void *(*find)(const char *name, size_t length);
    return server_is_mariadb() && symbol_bind(&find, SYMBOL_INTERN_FIND_SYS_VAR) ? find(name, strlen(name)) : NULL;
}

bool server_has_binlog(void) { return server_is_mariadb() && is_on(SYMBOL_OPT_BIN_LOG); }

bool server_has_cluster_gtids(void) { return is_on(SYMBOL_WSREP_GTID_MODE); }

uint64_t server_row_settings(void) {
    const unsigned long *metadata = symbol_address(SYMBOL_BINLOG_ROW_METADATA);
    return (metadata ? *metadata << 1 : 0) | is_on(SYMBOL_OPT_BIN_LOG_COMPRESS);
}

void *server_session_setting(const char *name) {
    void *(*current_session)(void);
    void *(*value_of)(void *variable, void *session, const void *base);
    void *variable = find_variable(name);
    return variable && symbol_bind(&current_session, SYMBOL_CURRENT_THD) && symbol_bind(&value_of, SYMBOL_SYS_VAR_SESSION_VALUE)
               ? value_of(variable, current_session(), NULL)
               : NULL;
}

static void find_redo_setting(void) {
    const unsigned *(*value_of)(void *variable, void *session, int scope);
    void *variable = find_variable("innodb_flush_log_at_trx_commit");
    if (variable && symbol_bind(&value_of, SYMBOL_SYS_VAR_PLUGIN_VALUE)) {
        redo_setting = value_of(variable, NULL, SCOPE_GLOBAL);
    }
}

bool server_forces_redo(void) {
    static pthread_once_t once = PTHREAD_ONCE_INIT;
    pthread_once(&once, find_redo_setting);
    return redo_setting && (*redo_setting == 1 || *redo_setting == 3);
}

bool server_forces_commits(void) {
    const unsigned *sync_binlog = symbol_address(SYMBOL_SYNC_BINLOG_PERIOD);
    return server_forces_redo() || (server_has_binlog() && sync_binlog && *sync_binlog == 1);
}
