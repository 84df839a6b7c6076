// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

#include "keeper.h"

#include "addresses.h"
#include "base/frames.h"
#include "common_settings.h"
#include "event_runs.h"
#include "keyring.h"
#include "membership.h"
#include "mysql/admission/clients.h"
#include "mysql/admission/other_engines.h"
#include "mysql/apply/apply.h"
#include "mysql/apply/lock_watch.h"
#include "mysql/commit/commit_order.h"
#include "mysql/replica/channels.h"
#include "mysql/server/errand.h"
#include "mysql/server/error_hook.h"
#include "mysql/server/observer_locks.h"
#include "mysql/server/settings.h"
#include "mysql/snapshot/snapshot.h"
#include "node.h"
#include "position.h"
#include "requirements.h"
#include "system_variables.h"
#include "wsrep/api.h"

#include <limits.h>
#include <stdlib.h>
#include <unistd.h>

static struct sql_thread keeper;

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
                                                  .proto_ver = PROTOCOL_OF_PLUGIN,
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
        plugin_traits.run_as_client = event_runs_run_as_client;
        keyring_load_log_keys();
        ok = provider_init(node_wsrep(), &arguments) == WSREP_OK;
    }
    free(directory);
    if (ok) {
        node_set_provider(provider_of(node_wsrep()));
        settings_show_options();
        mysql_clients_start();
    } else {
        node_fail("it has no sidecar, for the reason above");
    }
    return ok;
}

static bool join(void) {
    const bool ok = node_connect();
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
    if (node_is_stopping() || !requirements_hold(sql) || !other_engines_open_memory_tables(sql)) {
        return;
    }
    observer_locks_optimize();
    if (!addresses_settle(sql) || !start_provider(sql)) {
        return;
    }
    if (!commit_order_start(node_provider(), sql)) {
        node_fail("memory ran out");
        return;
    }
    error_hook_install();
    const bool helped = errands_start() && lock_watch_start() && channels_start();
    const bool joined = helped && join();
    if (!helped || (joined && !appliers_start())) {
        node_fail("it lacks a thread");
    }
    while (node_pause(SECOND)) {
        position_keep(sql);
        appliers_add_if_needed(sql);
        keyring_watch();
        common_settings_keep();
    }
    if (joined) {
        provider_disconnect(node_wsrep());
    }
    appliers_join();
    channels_join();
    joiner_stop();
    donor_stop();
    lock_watch_stop();
    errands_stop();
    error_hook_remove();
}

bool keeper_start(void) { return sql_thread_start(&keeper, keep, NULL); }

void keeper_join(void) {
    sql_thread_join(&keeper);
    node_set_provider(NULL);
    provider_free(node_wsrep());
    commit_order_free();
}
