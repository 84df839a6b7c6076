// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

#include "node.h"

#include "addresses.h"
#include "base/frames.h"
#include "base/park.h"
#include "ending.h"
#include "keyring.h"
#include "membership.h"
#include "mysql/apply/apply.h"
#include "mysql/apply/blockers.h"
#include "mysql/server/errand.h"
#include "mysql/server/settings.h"
#include "mysql/snapshot/snapshot.h"
#include "position.h"
#include "requirements.h"
#include "wsrep/api.h"

#include <limits.h>
#include <stdio.h>
#include <stdlib.h>

enum { WRITE_SET_PROTOCOL = 4 };

static wsrep_t wsrep;
static struct provider *_Atomic provider;
static _Atomic uint32_t is_stopping;
static _Atomic bool has_failed;
static struct sql_thread keeper;
// Whoever stops the node finds a connect that is under way, or keeps it from beginning.
static pthread_mutex_t connect_lock = PTHREAD_MUTEX_INITIALIZER;
static pthread_cond_t connect_ended = PTHREAD_COND_INITIALIZER;
static bool is_connecting;

wsrep_t *node_wsrep(void) { return &wsrep; }

struct provider *node_provider(void) { return provider; }

bool node_is_ready(void) { return membership_is_synced() && provider->primary && !is_stopping; }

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
    ending_fails();
    server.shut_down();
}

static void log_line(wsrep_log_level_t level, const char *text) { server_log(level, "%s", text); }

static uint32_t health(void) {
    return (node_is_ready() ? FRAME_HEALTH_READY : 0) | (settings.reject_queries != REJECT_NONE ? FRAME_HEALTH_REJECTS : 0) |
           (settings.donor_rejects_queries ? FRAME_HEALTH_DONOR_REJECTS : 0);
}

static bool show_options(struct text *error) { return errand_execute("SET GLOBAL wsrep_provider_options = ''", error); }

static bool start_provider(struct sql *sql) {
    char *directory = sql_value(sql, "SELECT @@datadir");
    wsrep_gtid_t position;
    if (!directory) {
        node_fail("%s", sql->message);
    }
    bool ok = directory && position_find(sql, directory, &position);
    if (ok) {
        char host_name[HOST_NAME_MAX + 1] = "";
        gethostname(host_name, sizeof host_name - 1);
        const struct wsrep_init_args arguments = {.node_name = *settings.node_name ? settings.node_name : host_name,
                                                  .node_address = address_of_node(),
                                                  .node_incoming = address_for_clients()->text,
                                                  .data_dir = directory,
                                                  .options = settings.provider_options,
                                                  .proto_ver = WRITE_SET_PROTOCOL,
                                                  .state_id = &position,
                                                  .logger_cb = log_line,
                                                  .connected_cb = membership_connected,
                                                  .view_cb = membership_view,
                                                  .synced_cb = membership_synced,
                                                  .apply_cb = apply_write_set,
                                                  .sst_request_cb = snapshot_request,
                                                  .sst_donate_cb = snapshot_donate};
        plugin_traits.health = health;
        plugin_traits.show_options = show_options;
        keyring_load_log_keys();
        ok = provider_init(&wsrep, &arguments) == WSREP_OK;
    }
    free(directory);
    if (ok) {
        provider = provider_of(&wsrep);
        settings_show_options();
    } else {
        node_fail("it has no sidecar, for the reason above");
    }
    return ok;
}

static bool set_connecting(bool connecting) {
    pthread_mutex_lock(&connect_lock);
    const bool now = is_connecting = connecting && !is_stopping;
    pthread_cond_broadcast(&connect_ended);
    pthread_mutex_unlock(&connect_lock);
    return now;
}

static bool join(void) {
    const bool begins = settings_begin_cluster();
    const bool ok = set_connecting(true) &&
                    provider_connect(&wsrep, settings.cluster_name, settings.cluster_address, settings.sst_donor, begins) == WSREP_OK;
    set_connecting(false);
    if (!ok) {
        node_fail("it could not join %s, for the reason above. The first node of a new cluster starts with --wsrep-new-cluster",
                  settings.cluster_address);
    }
    return ok;
}

static void keep(struct sql *sql, void *context) {
    (void)context;
    while (!server.session->is_available() && node_pause(10 * MS)) {
    }
    if (is_stopping || !requirements_hold(sql) || !addresses_settle(sql) || !start_provider(sql)) {
        return;
    }
    const bool helped = errands_start() && blockers_start();
    const bool joined = helped && join();
    if (!helped || (joined && !appliers_start())) {
        node_fail("it lacks a thread");
    }
    while (node_pause(SECOND)) {
        position_keep(sql);
        keyring_watch();
    }
    if (joined) {
        provider_disconnect(&wsrep);
    }
    appliers_join();
    snapshot_stop();
    blockers_stop();
    errands_stop();
}

bool node_start(void) { return sql_thread_start(&keeper, keep, NULL); }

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

void node_free(void) {
    sql_thread_join(&keeper);
    provider = NULL;
    provider_free(&wsrep);
}
