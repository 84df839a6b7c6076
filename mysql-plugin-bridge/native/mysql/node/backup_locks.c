// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

#include "backup_locks.h"

#include "base/park.h"
#include "mysql/apply/apply.h"
#include "node.h"
#include "session/health.h"

#include <stdlib.h>

#define LOOK_PERIOD (250 * MS)
// A statement has asked for its lock so long after it has begun.
#define EXPECTATION (2 * SECOND)

// A global read lock stops new writes while it is still pending. A table's lock counts only while a write waits for it.
static const char LOCKS[] =
    "SELECT t.processlist_id, h.object_type = 'GLOBAL', EXISTS (SELECT 1 FROM performance_schema.metadata_locks w "
    "WHERE w.lock_status = 'PENDING' AND w.lock_type = 'SHARED_WRITE' AND w.object_schema = h.object_schema "
    "AND w.object_name = h.object_name) "
    "FROM performance_schema.metadata_locks h JOIN performance_schema.threads t ON t.thread_id = h.owner_thread_id "
    "WHERE (h.object_type, h.lock_type) IN (('GLOBAL', 'SHARED'), ('TABLE', 'SHARED_NO_WRITE')) ORDER BY 2 DESC, 3 DESC, 1 LIMIT 1";

// LOCK INSTANCE FOR BACKUP stops only DDL. But behind DDL that an applier cannot run, nothing commits.
static const char LOCKED_INSTANCE[] =
    "SELECT ht.processlist_id, wt.processlist_id FROM performance_schema.metadata_locks h "
    "JOIN performance_schema.metadata_locks w ON w.object_type = h.object_type AND w.lock_status = 'PENDING' "
    "JOIN performance_schema.threads ht ON ht.thread_id = h.owner_thread_id "
    "JOIN performance_schema.threads wt ON wt.thread_id = w.owner_thread_id "
    "WHERE h.object_type = 'BACKUP LOCK' AND h.lock_type = 'SHARED' AND h.lock_status = 'GRANTED'";

static _Atomic int64_t expected_until;
static int64_t next_look;
static bool was_locked;

void backup_locks_expect(void) { expected_until = now_ns() + EXPECTATION; }

static void on_lock(void *context, const char *const *fields) {
    struct backup_lock *lock = context;
    lock->connection = (uint32_t)strtoul(fields[0], NULL, 10);
    lock->kind = *fields[1] == '1' ? BACKUP_LOCK_METADATA : *fields[2] == '1' ? BACKUP_LOCK_FRAGILE : BACKUP_LOCK_NONE;
}

static void on_locked_instance(void *context, const char *const *fields) {
    struct backup_lock *lock = context;
    if (lock->kind == BACKUP_LOCK_NONE && appliers_include((uint32_t)strtoul(fields[1], NULL, 10))) {
        *lock = (struct backup_lock){BACKUP_LOCK_PAUSE, (uint32_t)strtoul(fields[0], NULL, 10)};
    }
}

void backup_locks_look(struct sql *sql) {
    const int64_t now = now_ns();
    if (now < next_look || (!was_locked && now >= expected_until)) {
        return;
    }
    next_look = now + LOOK_PERIOD;
    static unsigned said;
    struct backup_lock lock = {0};
    if (sql_select(sql, on_lock, &lock, "%s", LOCKS) && sql_select(sql, on_locked_instance, &lock, "%s", LOCKED_INSTANCE)) {
        was_locked = lock.connection != 0;
        atomic_store(&node_provider()->health->notices.metadata_lock, lock);
    } else if (said != sql->error && !node_is_stopping()) {
        said = sql->error;
        server_log(WSREP_LOG_WARN, "Cannot see who is in the way of a write set: %s", sql->message);
    }
}
