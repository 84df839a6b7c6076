// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

#include "shown.h"

#include "membership.h"
#include "mysql/admission/admission.h"
#include "mysql/apply/apply.h"
#include "mysql/apply/blockers.h"
#include "mysql/commit/commit_order.h"
#include "mysql/replica/channels.h"
#include "mysql/replica/role.h"
#include "mysql/server/closed_connections.h"
#include "mysql/server/gtids.h"
#include "mysql/server/settings.h"
#include "node.h"
#include "wsrep/api.h"

#include <stdio.h>

enum { SHOWN_MAX = 160 };

struct listing {
    THD *thread;
    struct shown *all;
    size_t count;
};

static char *copy(THD *thread, const char *text) {
    char *kept = server.allocate(thread, strlen(text) + 1);
    return kept ? memcpy(kept, text, strlen(text) + 1) : NULL;
}

static void add_text(struct listing *listing, const char *name, const char *value) {
    const struct shown shown = {copy(listing->thread, name), copy(listing->thread, value), SHOWN_TEXT, SHOWN_GLOBAL};
    if (shown.name && shown.value && listing->count < SHOWN_MAX) {
        listing->all[listing->count++] = shown;
    }
}

static void add_number(struct listing *listing, const char *name, int64_t value) {
    char digits[24];
    snprintf(digits, sizeof digits, "%lld", (long long)value);
    add_text(listing, name, digits);
}

static void add_providers(struct listing *listing) {
    struct wsrep_stats_var *all = node_provider() ? provider_stats_get(node_wsrep()) : NULL;
    for (const struct wsrep_stats_var *one = all; one && one->name; one++) {
        char digits[32];
        if (one->type == WSREP_VAR_INT64) {
            add_number(listing, one->name, one->value._int64);
        } else if (one->type == WSREP_VAR_DOUBLE) {
            snprintf(digits, sizeof digits, "%g", one->value._double);
            add_text(listing, one->name, digits);
        } else {
            add_text(listing, one->name, one->value._string);
        }
    }
    if (all) {
        provider_stats_free(node_wsrep(), all);
    }
}

static void add_servers(struct listing *listing) {
    const struct membership now = membership_now();
    const bool is_primary = now.is_primary && node_provider() && node_provider()->primary;
    char history[UUID_TEXT_BYTES];
    uuid_to_text(&now.state.uuid, history);
    add_number(listing, "cluster_conf_id", now.view);
    add_number(listing, "cluster_size", now.size);
    add_text(listing, "cluster_state_uuid", history);
    add_text(listing, "cluster_status", is_primary ? "Primary" : now.is_connected ? "non-Primary" : "Disconnected");
    add_text(listing, "connected", now.is_connected ? "ON" : "OFF");
    add_number(listing, "local_bf_aborts", (int64_t)blockers_aborted());
    char closed[CLOSED_CONNECTIONS_TEXT_BYTES];
    closed_connections_list(closed);
    add_text(listing, "local_closed_connections", closed);
    add_number(listing, "local_commits_out_of_order", (int64_t)commit_order_overtakes());
    add_number(listing, "local_index", now.index);
    add_text(listing, "provider_name", "Carillon");
    add_text(listing, "provider_vendor", "The Carillon authors");
    add_text(listing, "provider_version", PROVIDER_VERSION);
    add_text(listing, "ready", node_is_ready() ? "ON" : "OFF");
    add_number(listing, "writes_with_sql_log_bin_off", (int64_t)admission_unlogged_writes());
    add_number(listing, "applier_thread_count", now.is_connected ? (int64_t)appliers_count() : 0);
}

static void add_replica(struct listing *listing) {
    const struct role role = role_now();
    add_text(listing, "replica_node", role.node);
    add_text(listing, "replica_role", channels_state());
    add_text(listing, "replica_state", role.claim == CLAIM_NONE      ? "Off"
                                       : role.claim == CLAIM_RUNNING ? "Running"
                                       : role.claim == CLAIM_STOPPED ? "Stopped"
                                                                     : "Starting");
}

static int show(THD *thread, struct shown *result, char *buffer) {
    (void)buffer;
    static struct shown none[1];
    struct listing listing = {thread, server.allocate(thread, (SHOWN_MAX + 1) * sizeof *listing.all), 0};
    if (listing.all) {
        add_providers(&listing);
        add_servers(&listing);
        add_replica(&listing);
        listing.all[listing.count] = (struct shown){0};
    }
    result->type = SHOWN_ARRAY;
    result->value = listing.all ? listing.all : none;
    return 0;
}

struct shown shown_status[] = {{"wsrep", (void *)show, SHOWN_FUNCTION, SHOWN_GLOBAL}, {0}};
