// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

#include "replica_threads.h"

#include "base/park.h"
#include "channels.h"
#include "mysql/node/node.h"
#include "role.h"

#include <string.h>

#define MOMENT (10 * MS)

static const char KILLS_OF_WORKERS[] =
    "SELECT CONCAT('KILL ', b.processlist_id) FROM performance_schema.threads a "
    "JOIN performance_schema.threads b USING (name, parent_thread_id) WHERE name = 'thread/sql/replica_worker' AND a.processlist_id =";

static _Atomic int appliers_with_gtids;

void replica_note_applier(bool begins) { appliers_with_gtids += begins ? 1 : -1; }

bool replica_must_yield(THD *thread) { return appliers_with_gtids > 0 && server.is_replica_thread(thread); }

static bool awaits_role(THD *thread) {
    for (const int64_t until = now_ns() + ROLE_PATIENCE; node_is_ready();) {
        const uint32_t seen = role_changes();
        const struct role role = role_now();
        if (role.is_own || role.claim == CLAIM_RUNNING || !role.is_possible || replica_must_yield(thread) || now_ns() > until) {
            return role.is_own && role.is_possible;
        }
        role_await(seen, MOMENT);
    }
    return false;
}

// DDL that waited with its locks could block the plugin's queries for an earlier worker, and the server would see no deadlock in that.
bool replica_may_define(THD *thread) { return !server.is_replica_thread(thread) || !server.await_source_order(thread); }

// The server makes a worker wait for its predecessors only after the hook, and rolls it back if one of them fails or needs its locks.
// A write set that the group has committed cannot be rolled back, so the worker waits here. The server's own wait then returns at once.
bool replica_may_commit(THD *thread) {
    if (server.await_source_order(thread)) {
        return false;
    }
    if (!awaits_role(thread)) {
        channels_interrupted(thread);
        server_raise(ER_LOCK_DEADLOCK, "This node does not replicate for its cluster at present");
        return false;
    }
    return true;
}

static void add_statement(void *context, const char *const *fields) { text_add(context, fields[0], strlen(fields[0]) + 1); }

// A worker that is killed before its turn to commit keeps its place in the server's queue. The workers behind it would wait for ever, and
// so would their coordinator and STOP REPLICA.
bool replica_end_workers(struct sql *sql, uint32_t thread_id) {
    struct text kills = {0};
    const bool is_worker = sql_select(sql, add_statement, &kills, "%s %u", KILLS_OF_WORKERS, thread_id) && !kills.failed && kills.length;
    for (size_t at = 0; is_worker && at < kills.length; at += strlen(kills.at + at) + 1) {
        if (!sql_run(sql, "%s", kills.at + at) && sql->error != ER_NO_SUCH_THREAD) {
            server_log(WSREP_LOG_WARN, "Cannot end a worker of a replication channel: %s", sql->message);
        }
    }
    text_free(&kills);
    if (is_worker) {
        channels_interrupted(NULL);
    }
    return is_worker;
}
