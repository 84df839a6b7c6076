// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

#include "applier_settings.h"

#include "server.h"
#include "statement_timer.h"

#include <pthread.h>
#include <string.h>

// The server's defaults.
enum { METADATA_LOCK_SECONDS = 86400, ROW_LOCK_SECONDS = 50 };

static struct {
    void *metadata_lock_timeout, *row_lock_timeout, *time_zone, *precision;
} variables;

static void find_variables(void) {
    variables.metadata_lock_timeout = mariadb_variable("lock_wait_timeout");
    variables.row_lock_timeout = mariadb_variable("innodb_lock_wait_timeout");
    variables.time_zone = mariadb_variable("time_zone");
    variables.precision = mariadb_variable("div_precision_increment");
}

// The timeouts are longs in some series and ints in others. Their values fit into the low half.
static void raise_to(unsigned *seconds, unsigned least) { *seconds = *seconds < least ? least : *seconds; }

static void take_global_value(void *variable, void *session, size_t bytes) {
    memcpy(mariadb.session_value(variable, session, NULL), mariadb.global_value(variable, session, NULL), bytes);
}

void applier_settings_correct(void *session) {
    static pthread_once_t once = PTHREAD_ONCE_INIT;
    pthread_once(&once, find_variables);
    statement_timer_disable(session);
    if (variables.metadata_lock_timeout && variables.row_lock_timeout) {
        raise_to(mariadb.session_value(variables.metadata_lock_timeout, session, NULL), METADATA_LOCK_SECONDS);
        raise_to(mariadb.plugin_value(variables.row_lock_timeout, session, SCOPE_SESSION), ROW_LOCK_SECONDS);
    }
    if (variables.time_zone && variables.precision && !mariadb.is_isolated(session)) {
        take_global_value(variables.time_zone, session, sizeof(void *));
        take_global_value(variables.precision, session, sizeof(int));
    }
}
