// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

#include "session_waits.h"

#include "apply.h"
#include "base/wait_chain.h"
#include "lock_queries.h"
#include "mariadb/server_locks.h"
#include "mysql/commit/commit_list.h"
#include "mysql/node/node.h"
#include "mysql/server/closed_connections.h"
#include "mysql/server/errand.h"
#include "mysql/server/settings.h"

#include <stdio.h>
#include <stdlib.h>

// A lock that is only asked for may wait for the applier, so a backup must have got its lock.
static const char SESSION[] =
    "SELECT name = 'thread/sql/one_connection' OR name = 'thread/mysqlx/worker' OR name = 'thread/sql/event_worker', "
    "processlist_command = 'Sleep', EXISTS (SELECT 1 FROM information_schema.innodb_trx WHERE trx_mysql_thread_id = processlist_id "
    "AND trx_state = 'ROLLING BACK'), processlist_state IN ('Waiting for global read lock', 'Waiting for commit lock', "
    "'Waiting for backup lock') AND NOT EXISTS (SELECT 1 FROM performance_schema.metadata_locks WHERE lock_status = 'PENDING' "
    "AND lock_type = 'SHARED' AND object_type IN " OF_BACKUPS "), processlist_state, LEFT(processlist_info, 256) "
    "FROM performance_schema.threads WHERE processlist_id =";

static const char LOCKS_OF_BACKUPS[] =
    "SELECT a.processlist_id, b.processlist_id FROM performance_schema.metadata_locks w "
    "JOIN performance_schema.threads a ON a.thread_id = w.owner_thread_id "
    "JOIN performance_schema.metadata_locks h ON h.object_type = w.object_type AND h.lock_type <> w.lock_type "
    "AND h.owner_thread_id <> w.owner_thread_id AND (h.lock_status = 'GRANTED' OR h.lock_type = 'SHARED') "
    "JOIN performance_schema.threads b ON b.thread_id = h.owner_thread_id "
    "WHERE w.lock_status = 'PENDING' AND w.object_type IN " OF_BACKUPS " AND a.processlist_id IN";

// Its connection is 0 if that applier has no write set.
static struct applier_state find_applier(int64_t seqno, uint64_t connection) {
    struct applier_state states[APPLIERS_MAX];
    for (size_t left = appliers_at_work(states); left-- > 0;) {
        if (states[left].seqno == seqno || states[left].id == connection) {
            return states[left];
        }
    }
    return (struct applier_state){0};
}

static uint64_t applier_of(int64_t seqno) { return find_applier(seqno, UINT64_MAX).id; }

static void on_session(void *context, const char *const *fields) {
    struct chain_link *link = context;
    link->role = *fields[0] == '1' ? SESSION_OF_CLIENT : SESSION_OF_SERVER;
    link->is_idle = *fields[1] == '1';
    link->rolls_back = *fields[2] == '1';
    link->awaits_backup = *fields[3] == '1';
    snprintf(link->state, sizeof link->state, "%s", fields[4]);
    char words[STATEMENT_MAX];
    statement_name(fields[5], words, sizeof words);
    chain_link_set_statement(link, words);
}

// Without the performance schema the link has only its number.
static bool describe(void *sql, struct chain_link *link) {
    const uint32_t id = (uint32_t)link->connection;
    if (!sql_select(sql, on_session, link, "%s %u", SESSION, id)) {
        snprintf(link->state, sizeof link->state, "its state is unknown after error %u", ((struct sql *)sql)->error);
    }
    if (appliers_include(id)) {
        link->role = SESSION_OF_APPLIER;
        link->is_idle = false;
        link->runs_ddl |= find_applier(WSREP_SEQNO_UNDEFINED, id).runs_ddl;
    } else if (id == errands_session()) {
        link->role = SESSION_OF_SERVER;
    }
    link->is_ordered = commits_include(id);
    return true;
}

struct found {
    uint64_t *connections;
    int count;
    int max;
};

static void on_blocker(void *context, const char *const *fields) {
    struct found *found = context;
    const uint64_t connection = strtoull(fields[1], NULL, 10);
    if (connection && found->count < found->max) {
        found->connections[found->count++] = connection;
    }
}

// The lock watch reports it if such queries fail.
static int blockers(void *sql, uint64_t connection, uint64_t *connections, int max) {
    static const char *const queries[] = {ROW_LOCKS, METADATA_LOCKS, OPEN_TABLES, LOCKS_OF_BACKUPS};
    struct found found = {connections, 0, max};
    if (find_applier(WSREP_SEQNO_UNDEFINED, connection).awaits_errand) {
        connections[found.count++] = errands_session();
    }
    for (size_t i = 0; found.count == 0 && i < sizeof queries / sizeof *queries; i++) {
        sql_select(sql, on_blocker, &found, "%s (%llu)", queries[i], (unsigned long long)connection);
    }
    return found.count;
}

static bool end(void *sql, uint64_t connection) {
    return !commits_include((uint32_t)connection) && closed_connections_close(sql, (uint32_t)connection);
}

void session_waits_answer_by(struct sql *sql) {
    static const struct wait_source source = {describe, blockers, end, applier_of};
    wait_inquiry_answer(node_provider(), &source, sql);
}
