// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

#include "blockers.h"

#include "apply.h"
#include "base/park.h"
#include "mysql/commit/commit_list.h"
#include "mysql/node/backup_locks.h"
#include "mysql/node/node.h"
#include "mysql/replica/channels.h"
#include "mysql/server/closed_connections.h"
#include "mysql/server/settings.h"

#include <stdlib.h>
#include <string.h>

#define SLOW (40 * MS)
#define GRACE SECOND
// InnoDB renews its list of transactions only for a reader that comes 100 ms after the one before.
#define LOOK_PERIOD (110 * MS)

enum { BLOCKERS_MAX = 1024 };

struct blocker {
    uint32_t id;
    int64_t since;
    bool waits; // for a row lock itself
};

struct blocker_list {
    size_t count;
    struct blocker all[BLOCKERS_MAX];
};

// A row that was locked by writing it shows the waiting thread as the lock's owner, so the transaction's number is asked, too.
static const char ROW_LOCKS[] =
    "SELECT IFNULL(t.trx_mysql_thread_id, b.processlist_id), t.trx_state = 'LOCK WAIT' "
    "FROM performance_schema.data_lock_waits w "
    "JOIN performance_schema.threads a ON a.thread_id = w.requesting_thread_id "
    "LEFT JOIN performance_schema.threads b ON b.thread_id = w.blocking_thread_id AND b.thread_id <> a.thread_id "
    "LEFT JOIN information_schema.innodb_trx t ON t.trx_id = w.blocking_engine_transaction_id WHERE a.processlist_id IN";

#define STRONG "('EXCLUSIVE', 'SHARED_NO_READ_WRITE', 'SHARED_NO_WRITE', 'SHARED_READ_ONLY')"
static const char METADATA_LOCKS[] =
    "SELECT b.processlist_id FROM performance_schema.metadata_locks w "
    "JOIN performance_schema.threads a ON a.thread_id = w.owner_thread_id "
    "JOIN performance_schema.metadata_locks h ON h.object_type = w.object_type AND h.object_schema <=> w.object_schema "
    "AND h.object_name <=> w.object_name AND h.owner_thread_id <> w.owner_thread_id "
    "JOIN performance_schema.threads b ON b.thread_id = h.owner_thread_id WHERE w.lock_status = 'PENDING' "
    "AND (h.lock_type IN " STRONG " OR h.lock_type = 'SHARED' AND h.object_name IS NULL OR h.lock_status = 'GRANTED' AND "
    "(w.lock_type IN " STRONG " OR w.lock_type = 'SHARED_UPGRADABLE' AND h.lock_type = w.lock_type)) AND a.processlist_id IN";

// After FLUSH TABLES nobody can open a table until all have closed it, and the server shows no lock for that. An idle session has a table
// open only by LOCK TABLES.
static const char OPEN_TABLES[] =
    "SELECT b.processlist_id FROM performance_schema.threads a "
    "JOIN performance_schema.metadata_locks w ON w.owner_thread_id = a.thread_id AND w.object_type = 'TABLE' "
    "JOIN performance_schema.metadata_locks h ON h.object_type = 'TABLE' AND h.object_schema = w.object_schema "
    "AND h.object_name = w.object_name AND h.lock_status = 'GRANTED' "
    "JOIN performance_schema.threads b ON b.thread_id = h.owner_thread_id WHERE a.processlist_state = 'Waiting for table flush' "
    "AND NOT b.processlist_state <=> a.processlist_state AND (b.processlist_command <> 'Sleep' OR h.lock_type IN " STRONG ") "
    "AND a.processlist_id IN";

// A backup stops the whole node on purpose, and may.
static const char NO_BACKUP[] = "AND w.object_type NOT IN ('GLOBAL', 'COMMIT', 'BACKUP LOCK')";

static pthread_mutex_t lock = PTHREAD_MUTEX_INITIALIZER;
static struct blocker_list known;
static _Atomic bool is_any;
static _Atomic uint64_t aborted;
static _Atomic uint32_t ends;
static struct sql_thread watcher;

static struct blocker *find(struct blocker_list *list, uint32_t id) {
    for (size_t i = 0; i < list->count; i++) {
        if (list->all[i].id == id) {
            return &list->all[i];
        }
    }
    return NULL;
}

bool blockers_must_yield(uint32_t thread_id) {
    if (!is_any) {
        return false;
    }
    pthread_mutex_lock(&lock);
    struct blocker *blocker = find(&known, thread_id);
    if (blocker) {
        *blocker = known.all[--known.count];
        aborted += !commits_include(thread_id) && !appliers_include(thread_id);
    }
    pthread_mutex_unlock(&lock);
    return blocker != NULL;
}

uint64_t blockers_aborted(void) { return aborted; }

static void on_blocker(void *context, const char *const *fields) {
    struct blocker_list *found = context;
    const uint32_t id = (uint32_t)strtoul(fields[0], NULL, 10);
    if (id && found->count < BLOCKERS_MAX && !find(found, id)) {
        found->all[found->count++] = (struct blocker){id, now_ns(), *fields[1] == '1'};
    }
}

static void publish(struct blocker_list *found) {
    pthread_mutex_lock(&lock);
    for (size_t i = 0; i < found->count; i++) {
        const struct blocker *before = find(&known, found->all[i].id);
        found->all[i].since = before ? before->since : found->all[i].since;
    }
    known.count = found->count;
    memcpy(known.all, found->all, found->count * sizeof *found->all);
    is_any = found->count > 0;
    pthread_mutex_unlock(&lock);
}

// Whoever waits for a verdict lets go when it comes. Where commits keep the order, one that waits for a lock may wait for a commit that
// waits for the applier, and time does not mend that.
static void disconnect_stubborn(struct sql *sql, const struct blocker_list *found) {
    for (size_t i = 0; i < found->count; i++) {
        const uint32_t id = found->all[i].id;
        const int64_t grace = found->all[i].waits && settings.snapshot_isolation ? LOOK_PERIOD : GRACE;
        if (now_ns() - found->all[i].since >= grace && !appliers_include(id) && !commits_include(id) && blockers_must_yield(id) &&
            closed_connections_close(sql, id)) {
            channels_interrupted(NULL);
            server_log(WSREP_LOG_INFO, "Connection %u is closed: it keeps a lock that a write set of another node needs", id);
        }
    }
}

static void watch(struct sql *sql, void *context) {
    (void)context;
    static struct blocker_list found;
    struct text slow = {0};
    unsigned said = 0;
    sql_run(sql, "DO 0"); // takes its place among max_connections while there is one; a look that finds none says so
    while (!ends) {
        found.count = 0;
        text_clear(&slow);
        const bool looks = appliers_add_slow(now_ns() - SLOW, &slow);
        if (looks && !(sql_select(sql, on_blocker, &found, "%s (%s)", ROW_LOCKS, slow.at) &&
                       sql_select(sql, on_blocker, &found, "%s (%s) %s", METADATA_LOCKS, slow.at, NO_BACKUP) &&
                       sql_select(sql, on_blocker, &found, "%s (%s)", OPEN_TABLES, slow.at)) &&
            said != sql->error && !node_is_stopping()) {
            said = sql->error;
            server_log(WSREP_LOG_WARN, "Cannot see who is in the way of a write set: %s", sql->message);
        }
        publish(&found);
        disconnect_stubborn(sql, &found);
        backup_locks_look(sql);
        park(&ends, false, now_ns() + (looks ? LOOK_PERIOD : SLOW));
    }
    text_free(&slow);
}

bool blockers_start(void) { return sql_thread_start(&watcher, watch, NULL); }

void blockers_stop(void) {
    ends = true;
    unpark(&ends);
    sql_thread_join(&watcher);
}
