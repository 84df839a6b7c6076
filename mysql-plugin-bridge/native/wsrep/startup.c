// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

#include "startup.h"

#include "base/park.h"
#include "base/protections.h"
#include "base/provider.h"
#include "base/restart.h"
#include "base/symbols.h"
#include "order/transfers.h"
#include "session/calls.h"
#include "session/health.h"
#include "session/session.h"

#include <errno.h>
#include <signal.h>
#include <stdlib.h>

#define LOOK_PERIOD (100 * MS)
#define LEAVE_TIMEOUT (2 * SECOND)

static void leave(struct provider *p) {
    if (atomic_load(&p->session->reader_started) && atomic_load(&p->session->fd) >= 0) {
        struct call call = {0};
        session_leave(p, &call, now_ns() + LEAVE_TIMEOUT);
        call_clear(&call);
    }
}

// A sidecar that is killed with its server could not prove after a reboot that it has kept its log.
static _Noreturn void exit_locked(struct provider *p, int status) {
    leave(p);
    session_end_reader(p);
    _exit(status);
}

void startup_exit(struct provider *p, int status) {
    pthread_mutex_lock(&p->startup->lock);
    exit_locked(p, status);
}

void startup_restart(struct provider *p) {
    pthread_mutex_lock(&p->startup->lock);
    leave(p);
    session_end_reader(p);
    restart_process();
    provider_log(p, WSREP_LOG_ERROR, "The server cannot start itself anew (%s): start it", strerror(errno));
    _exit(EXIT_FAILURE);
}

// All threads of a starting server block the signal, so it stays pending in the kernel.
static bool is_told_to_end(void) {
    sigset_t pending;
    return sigpending(&pending) == 0 && sigismember(&pending, SIGTERM) == 1;
}

// With wsrep_sst_method=mysqldump the server opens its engines and takes signals before it connects.
static bool engines_are_open(void) {
    bool (*opens_them_later)(void);
    *(void **)&opens_them_later = symbol_address(SYMBOL_WSREP_BEFORE_SE);
    return opens_them_later && !opens_them_later();
}

static void look(struct provider *p) {
    if (engines_are_open()) {
        if (atomic_load(&p->startup->is_connecting) && health_shuts_down()) {
            provider_log(p, WSREP_LOG_INFO, "The server shuts down while it waits for its group");
            leave(p); // the connect fails, and the server closes its engines
        }
    } else if (is_told_to_end()) {
        provider_log(p, WSREP_LOG_INFO, "The server shuts down while it waits for %s",
                     sst_is_asked(p) ? "a snapshot; it has no data yet" : "its group");
        exit_locked(p, EXIT_SUCCESS);
    }
}

static void *startup_main(void *argument) {
    struct provider *p = argument;
    struct startup *startup = p->startup;
    while (!atomic_load(&startup->is_over)) {
        pthread_mutex_lock(&startup->lock);
        if (!atomic_load(&startup->is_over)) {
            look(p);
        }
        pthread_mutex_unlock(&startup->lock);
        park(&startup->is_over, false, now_ns() + LOOK_PERIOD);
    }
    return NULL;
}

void startup_watch(struct provider *p) {
    sigset_t blocked;
    pthread_sigmask(SIG_BLOCK, NULL, &blocked);
    if (has_plugin() || sigismember(&blocked, SIGTERM) != 1) {
        return; // the plugin joins after its server has started, and hears of a shutdown
    }
    const int failed = thread_start(&p->startup->thread, startup_main, p);
    p->startup->started = !failed;
    if (failed) {
        protection_turn_off(PROTECTION_EARLY_SHUTDOWN);
        provider_log(p, WSREP_LOG_ERROR, "No thread to look for SIGTERM: the server ignores it until it has started (%s)",
                     strerror(failed));
    }
}

void startup_hold(struct provider *p) {
    pthread_mutex_lock(&p->startup->lock);
    pthread_mutex_unlock(&p->startup->lock);
}

void startup_over(struct provider *p) {
    pthread_mutex_lock(&p->startup->lock);
    const bool was_over = atomic_exchange(&p->startup->is_over, true);
    pthread_mutex_unlock(&p->startup->lock);
    if (!was_over) {
        unpark(&p->startup->is_over);
    }
}

void startup_stop(struct provider *p) {
    startup_over(p);
    if (p->startup->started) {
        pthread_join(p->startup->thread, NULL);
        p->startup->started = false;
    }
}
