// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

#include "own_statement.h"

#include "absent_client.h"
#include "deadlock_weight.h"
#include "lock_timeouts.h"
#include "own_kill.h"
#include "server.h"
#include "statement_timer.h"

static _Atomic int running;

static _Thread_local struct own {
    bool has_begun;
    bool may_lack_client;
    bool is_killed; // the session ends after this statement
    unsigned row_lock_seconds; // the session gets them back afterwards
} own;

// The server itself lifts lock_wait_timeout. This place can move while the statement runs.
static unsigned *row_lock_seconds(void *session) {
    void *variable = mariadb_variable("innodb_lock_wait_timeout");
    return variable ? mariadb.plugin_value(variable, session, SCOPE_SESSION) : &own.row_lock_seconds;
}

void own_statement_begin(void *session) {
    running++;
    statement_timer_stop(session);
    // A replica has yet to record its position when the statement has ended.
    const bool is_killed = mariadb.kill_error(session) == ER_CONNECTION_KILLED && !mariadb.is_replica(session);
    mariadb.forget_kill(session);
    deadlock_weight_raise(session);
    unsigned *seconds = row_lock_seconds(session);
    own = (struct own){.has_begun = true, .may_lack_client = absent_client_allow(session), .is_killed = is_killed,
                       .row_lock_seconds = *seconds};
    *seconds = *seconds < ROW_LOCK_SECONDS ? ROW_LOCK_SECONDS : *seconds;
}

void own_statement_end(void *session) {
    if (!own.has_begun) {
        return;
    }
    own.has_begun = false;
    *row_lock_seconds(session) = own.row_lock_seconds;
    if (own.may_lack_client) {
        absent_client_forbid(session);
    }
    deadlock_weight_reset(session);
    if (own.is_killed) {
        own_kill(session, KILL_CONNECTION, 0, NULL);
    }
    running--;
}

bool own_statement_is_running(void) { return running > 0; }
