// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

#include "more_appliers.h"

#include "base/park.h"
#include "base/provider.h"
#include "base/symbols.h"
#include "mariadb/commit_settings.h"
#include "mariadb/local_query.h"
#include "mariadb/server_threads.h"
#include "order/feed.h"
#include "session/health.h"

#include <signal.h>
#include <string.h>

#define LOOK_PERIOD (400 * MS)

// One applier is also MariaDB's default. Without an answer it stays single, and the next look asks again.
static bool may_exceed_one(struct more_appliers *more) {
    if (more->stays_single || !local_query_is_possible() || !local_query_try_to_reserve()) {
        return false;
    }
    struct text origin = {0};
    const bool is_answered =
        local_query("SELECT global_value_origin FROM information_schema.system_variables WHERE variable_name = 'WSREP_SLAVE_THREADS'",
                    &origin) && !origin.failed;
    local_query_release();
    more->stays_single = is_answered && strcmp(origin.at, "COMPILE-TIME") != 0;
    text_free(&origin);
    return is_answered && !more->stays_single;
}

// An applier inherits this thread's mask, and a crash in it must reach the server's handler, which writes the report.
static void accept_signals_of_crashes(void) {
    static const int numbers[] = {SIGABRT, SIGBUS, SIGFPE, SIGILL, SIGSEGV};
    sigset_t crashes;
    sigemptyset(&crashes);
    for (size_t i = 0; i < sizeof numbers / sizeof *numbers; i++) {
        sigaddset(&crashes, numbers[i]);
    }
    pthread_sigmask(SIG_UNBLOCK, &crashes, NULL);
}

static void grow_to(struct provider *p, uint32_t wanted, const long *variable, long setting) {
    pthread_mutex_lock(&p->feed->lock);
    uint32_t count = p->feed->receivers;
    pthread_mutex_unlock(&p->feed->lock);
    if (count < setting || *variable != setting) {
        return; // SET GLOBAL is starting appliers, and waits until there are exactly as many as it names
    }
    accept_signals_of_crashes();
    server_thread_enter();
    while (count < wanted && *variable == setting && !health_shuts_down() && server_start_applier()) {
        count++;
    }
    server_thread_leave();
    provider_log(p, WSREP_LOG_INFO, "This node now has %u appliers, because its commits wait for the disk", count);
}

void more_appliers_look(struct provider *p, struct more_appliers *more) {
    const long *setting = symbol_address(SYMBOL_WSREP_SLAVE_THREADS);
    const bool *has_started = symbol_address(SYMBOL_MYSQLD_SERVER_STARTED);
    if (!setting || !has_started || !*has_started || now_ns() < more->next_look) {
        return;
    }
    more->next_look = now_ns() + LOOK_PERIOD;
    server_dismiss_surplus_appliers(&more->surplus);
    const uint32_t wanted = feed_appliers_wanted(p);
    if (more->setting != *setting) {
        more->setting = *setting;
    } else if (wanted && server_forces_commits() && (more->setting > 1 || may_exceed_one(more))) {
        grow_to(p, wanted, setting, more->setting);
    }
}
