// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

#include "node.h"

#include "base/park.h"
#include "mysql/server/settings.h"
#include "wsrep/api.h"

#include <limits.h>

static wsrep_t wsrep;
static struct provider *_Atomic provider;
static _Atomic uint32_t is_stopping;
static _Atomic bool is_synced;
static _Atomic bool has_failed;
// Whoever stops the node finds a connect that is under way, or keeps it from beginning.
static pthread_mutex_t connect_lock = PTHREAD_MUTEX_INITIALIZER;
static pthread_cond_t connect_ended = PTHREAD_COND_INITIALIZER;
static bool is_connecting;

wsrep_t *node_wsrep(void) { return &wsrep; }

struct provider *node_provider(void) { return provider; }

void node_set_provider(struct provider *started) { provider = started; }

bool node_set_synced(bool is) { return atomic_exchange(&is_synced, is); }

bool node_is_ready(void) { return is_synced && provider->primary && !is_stopping; }

bool node_has_older_peer(void) {
    struct provider *p = provider;
    if (!p) {
        return false;
    }
    pthread_mutex_lock(&p->lock);
    const bool has = p->view && p->view->status == WSREP_VIEW_PRIMARY && p->view->proto_ver < PROTOCOL_OF_PLUGIN;
    pthread_mutex_unlock(&p->lock);
    return has;
}

bool node_is_stopping(void) { return is_stopping; }

bool node_pause(int64_t nanoseconds) {
    const int64_t until = now_ns() + nanoseconds;
    while (!is_stopping && now_ns() < until) {
        park(&is_stopping, false, until);
    }
    return !is_stopping;
}

void node_fail(const char *format, ...) {
    if (is_stopping || atomic_exchange(&has_failed, true)) {
        return; // what follows from an end that is under way is no news
    }
    struct text reason = {0};
    va_list arguments;
    va_start(arguments, format);
    text_vformat(&reason, format, arguments);
    va_end(arguments);
    server_log(WSREP_LOG_ERROR, "This server cannot be a node, and shuts down: %s", reason.failed ? "memory ran out" : reason.at);
    text_free(&reason);
    server.shut_down();
}

bool node_has_failed(void) { return has_failed; }

static bool set_connecting(bool connecting) {
    pthread_mutex_lock(&connect_lock);
    const bool now = is_connecting = connecting && !is_stopping;
    pthread_cond_broadcast(&connect_ended);
    pthread_mutex_unlock(&connect_lock);
    return now;
}

bool node_connect(void) {
    const bool begins = settings_begin_cluster();
    const bool ok = set_connecting(true) &&
                    provider_connect(&wsrep, settings.cluster_name, settings.cluster_address, settings.sst_donor, begins) == WSREP_OK;
    set_connecting(false);
    return ok;
}

// The sidecar may not have the connect yet that a disconnect is to end; so this is said until the connect has returned.
static void end_connect(void) {
    pthread_mutex_lock(&connect_lock);
    while (is_connecting) {
        pthread_mutex_unlock(&connect_lock);
        provider_disconnect(&wsrep);
        struct timespec until;
        clock_gettime(CLOCK_REALTIME, &until);
        until.tv_sec++;
        pthread_mutex_lock(&connect_lock);
        if (is_connecting) {
            pthread_cond_timedwait(&connect_ended, &connect_lock, &until);
        }
    }
    pthread_mutex_unlock(&connect_lock);
}

void node_stop(void) {
    is_stopping = true;
    syscall(SYS_futex, &is_stopping, FUTEX_WAKE_PRIVATE, INT_MAX, NULL, NULL, 0);
    end_connect();
}
