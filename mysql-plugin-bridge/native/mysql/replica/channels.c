// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

#include "channels.h"

#include "base/park.h"
#include "mysql/admission/strict.h"
#include "mysql/node/node.h"
#include "mysql/server/errand.h"
#include "role.h"
#include "session/health.h"

#include <string.h>

#define LOOK_PERIOD (500 * MS)

// A clone of a member of Group Replication has that plugin's two channels, which nobody can start.
#define OF_SOURCES "channel_name NOT IN ('group_replication_applier', 'group_replication_recovery')"

static const char CHANNELS[] =
    "SELECT channel_name, c.auto_position = '1', @@log_replica_updates, r.service_state <> 'OFF', a.service_state = 'ON', d.desired_delay,"
    " r.service_state = 'CONNECTING' "
    "FROM performance_schema.replication_connection_configuration c "
    "JOIN performance_schema.replication_connection_status r USING (channel_name) "
    "JOIN performance_schema.replication_applier_status a USING (channel_name) "
    "JOIN performance_schema.replication_applier_configuration d USING (channel_name) "
    "WHERE " OF_SOURCES;

struct channels {
    unsigned count;
    unsigned receivers; // that run
    unsigned connecting; // those of the receivers that have no connection to their source
    unsigned appliers;
    const char *obstacle; // why they must not run
    struct text reset;    // statements, each with its zero
};

static struct sql_thread thread;
static bool skipped_start;       // the server's own skip_replica_start
static _Atomic bool is_started;  // by the server's start or by START REPLICA, and not stopped by a client since
static _Atomic bool is_asked;    // by START REPLICA, and the thread has not seen that yet
static _Atomic bool is_interrupted;
static _Atomic bool has_channels;
static _Atomic bool stops_receivers;
static bool is_active;           // the channels were started since this node got the role
static const char *said_obstacle;

static bool *skip_replica_start(void) { return (bool *)server.global_place(server.variables[VARIABLE_SKIPS_REPLICA_START]); }

void channels_defer(void) {
    skipped_start = *skip_replica_start();
    *skip_replica_start() = true;
    is_started = !skipped_start;
}

// RESET REPLICA may forget a delay.
static void add_reset(struct text *statements, const char *channel, const char *delay) {
    text_format(statements, "RESET REPLICA FOR CHANNEL ");
    text_quote(statements, '\'', channel);
    text_add(statements, "", 1);
    if (strcmp(delay, "0") != 0) {
        text_format(statements, "CHANGE REPLICATION SOURCE TO SOURCE_DELAY = %s FOR CHANNEL ", delay);
        text_quote(statements, '\'', channel);
        text_add(statements, "", 1);
    }
}

static void on_channel(void *context, const char *const *fields) {
    struct channels *channels = context;
    channels->count++;
    if (*fields[1] != '1') {
        channels->obstacle = "a channel has no SOURCE_AUTO_POSITION, so no other node could take it over. Run CHANGE REPLICATION SOURCE TO "
                             "SOURCE_AUTO_POSITION = 1";
    } else if (*fields[2] != '1') {
        channels->obstacle = "log_replica_updates is OFF, so the other nodes would not get the source's transactions. Remove it from "
                             "my.cnf, and restart the server";
    }
    channels->receivers += *fields[3] == '1';
    channels->appliers += *fields[4] == '1';
    channels->connecting += *fields[6] == '1';
    add_reset(&channels->reset, fields[0], fields[5]);
}

static const char *obstacle_of(const struct channels *channels) {
    return channels->obstacle ? channels->obstacle : node_is_ready() && !role_now().is_possible ? ROLE_NEEDS_NEWER_NODES : NULL;
}

static bool has_until(const struct statement *start) {
    struct lexer lexer = lexer_begin(start);
    while (lexer_advance(&lexer) && !token_is(lexer.token, "UNTIL ")) {
    }
    return lexer.token.kind != TOKEN_END;
}

bool channels_may_start(const struct statement *start) {
    if (has_until(start)) {
        server_raise(ER_NOT_SUPPORTED_YET, "A node that starts the channel again would not stop at UNTIL. Replicate up to there on a "
                     "server that is no node");
        return false;
    }
    struct channels channels = {0};
    // The performance schema would wait for a replica thread's commit, which may wait for an errand.
    const bool is_known = errand_read_table(on_channel, &channels,
                                            "channel_name, enabled_auto_position, @@log_replica_updates, 0, 0, 0, 0",
                                            "mysql.slave_master_info", "host <> '' AND " OF_SOURCES);
    text_free(&channels.reset);
    if (!is_known) {
        return false;
    }
    const char *obstacle = obstacle_of(&channels);
    const struct role role = role_now();
    if (obstacle) {
        server_raise(ER_NOT_SUPPORTED_YET, "This node cannot replicate: %s", obstacle);
    } else if (!role.is_own && role.claim >= CLAIM_ASKED) {
        strict_warn("Node %s replicates for the cluster. This node stands by, and starts its channels when that node leaves", role.node);
    }
    return !obstacle;
}

// On a node that stands by, the replica threads would fail for whatever it received, and fill the error log.
int channels_receiver_starts(void *parameters) {
    (void)parameters;
    const int64_t until = now_ns() + ROLE_PATIENCE;
    for (uint32_t seen = role_changes(); !role_now().is_own && !stops_receivers && now_ns() < until; seen = role_changes()) {
        role_await(seen, until - now_ns());
    }
    return 0;
}

void channels_follow(enum statement_kind kind) {
    if (kind == STATEMENT_REPLICA_START || kind == STATEMENT_REPLICA_STOP) {
        is_interrupted = false;
        is_asked = kind == STATEMENT_REPLICA_START; // first: see step
        is_started = kind == STATEMENT_REPLICA_START;
        role_wake();
    }
}

void channels_interrupted(THD *session) {
    if (!session || server.is_replica_thread(session)) {
        is_interrupted = true;
    }
}

bool channels_exist(void) { return has_channels; }

const char *channels_state(void) { return role_now().is_own ? "Active" : is_started && has_channels ? "Standby" : "Off"; }

// Relay logs are of no use to a node that starts anew: a crash may have cut them off, and a clone has their names without the files.
static bool stop_and_reset(struct sql *sql, const struct channels *channels) {
    const struct text *reset = &channels->reset;
    bool ok = sql_run(sql, "STOP REPLICA SQL_THREAD");
    stops_receivers = true;
    role_wake();
    ok = ok && sql_run(sql, "STOP REPLICA");
    stops_receivers = false;
    for (size_t at = 0; ok && !reset->failed && at < reset->length; at += strlen(reset->at + at) + 1) {
        ok = sql_run(sql, "%s", reset->at + at);
    }
    return ok;
}

static void report(const struct sql *sql, bool ok) {
    if (!ok && !node_is_stopping()) {
        server_log(WSREP_LOG_WARN, "Cannot start or stop this node's replication channels: %s", sql->message);
    }
}

static bool has_threads(const struct channels *channels) { return channels->receivers + channels->appliers > 0; }

static void stand_by(struct sql *sql, const struct channels *channels) {
    if (is_active) {
        server_log(WSREP_LOG_INFO, "This node no longer replicates for the cluster");
    }
    is_active = false;
    if (has_threads(channels)) {
        report(sql, stop_and_reset(sql, channels));
    }
}

static void take_over(struct sql *sql, const struct channels *channels) {
    server_log(WSREP_LOG_INFO, "This node replicates for the cluster");
    is_active = true;
    is_interrupted = false;
    if (is_started && !has_threads(channels)) {
        // A client's STOP REPLICA may have come just before the start.
        report(sql, stop_and_reset(sql, channels) && sql_run(sql, "START REPLICA") && (is_started || sql_run(sql, "STOP REPLICA")));
    }
    role_wake(); // the next step tells the other nodes
}

static enum claim claim_of(const struct channels *channels, bool was_asked) {
    if (role_now().is_own && is_active) {
        return channels->receivers == channels->count && channels->appliers == channels->count ? CLAIM_RUNNING : CLAIM_STOPPED;
    }
    return was_asked ? CLAIM_ASKED : is_started ? CLAIM_STANDBY : CLAIM_NONE;
}

static void steer(struct sql *sql, const struct channels *channels, bool was_asked) {
    const char *obstacle = channels->count > 0 ? obstacle_of(channels) : NULL;
    if (obstacle && obstacle != said_obstacle) {
        server_log(WSREP_LOG_WARN, "This node does not start its replication channels: %s", obstacle);
    }
    said_obstacle = obstacle;
    const bool is_able = channels->count > 0 && !obstacle && node_is_ready();
    if (node_is_ready()) {
        role_claim(is_able ? claim_of(channels, was_asked) : CLAIM_NONE);
    }
    if (!is_able || !role_now().is_own) {
        stand_by(sql, channels);
    } else if (!is_active) {
        take_over(sql, channels);
    } else if (channels->appliers < channels->count && is_started && atomic_exchange(&is_interrupted, false)) {
        server_log(WSREP_LOG_INFO, "The cluster has interrupted a replica thread, and starts it again");
        report(sql, sql_run(sql, "START REPLICA SQL_THREAD"));
    }
}

static enum replica_state state_of(const struct channels *channels) {
    if (channels->count == 0) {
        return REPLICA_NONE;
    }
    if (!role_now().is_own || !is_active) {
        return !is_started ? REPLICA_NONE : obstacle_of(channels) ? REPLICA_STOPPED : REPLICA_STANDBY;
    }
    return claim_of(channels, false) == CLAIM_STOPPED ? REPLICA_STOPPED : channels->connecting > 0 ? REPLICA_CONNECTING : REPLICA_RUNNING;
}

static void show(enum replica_state state) { node_provider()->health->notices.replica = state; }

static void step(struct sql *sql) {
    const bool was_asked = atomic_exchange(&is_asked, false);
    if (!was_asked && !is_active && !(node_is_ready() && (is_started || role_now().is_own))) {
        show(REPLICA_NONE);
        sql_close(sql); // most nodes have no channel, and need no session for this
        return;
    }
    struct channels channels = {0};
    if (sql_select(sql, on_channel, &channels, "%s", CHANNELS)) {
        has_channels = channels.count > 0;
        if (!has_channels) {
            is_started = false;
        }
        is_started |= is_asked; // a client has made a channel and started it since the query
        show(state_of(&channels));
        steer(sql, &channels, was_asked);
    } else {
        is_asked |= was_asked;
        report(sql, false);
        node_pause(10 * LOOK_PERIOD);
    }
    text_free(&channels.reset);
}

static void work(struct sql *sql, void *context) {
    (void)context;
    while (!node_is_stopping()) {
        const uint32_t seen = role_changes();
        step(sql);
        role_await(seen, LOOK_PERIOD);
    }
}

bool channels_start(void) {
    *skip_replica_start() = skipped_start;
    return sql_thread_start(&thread, work, NULL);
}

void channels_join(void) {
    role_wake();
    sql_thread_join(&thread);
}
