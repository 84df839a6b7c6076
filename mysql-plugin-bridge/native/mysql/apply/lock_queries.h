// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

// The queries for blockers have these columns: the session that waits, its blocker, whether that waits for a row lock (1) or for the
// same metadata lock (M), and its statement. A list of the sessions that may wait completes each.
#ifndef CARILLON_MYSQL_LOCK_QUERIES_H
#define CARILLON_MYSQL_LOCK_QUERIES_H

// A row lock shows the thread that has made its record. That is the waiting thread for a row that was locked by writing it, and any thread
// that has split the row's page since. So the number of a transaction leads to its session: by InnoDB's list, or else by a lock on a table,
// which is slow for a large transaction. That list stays out of date while others read it more often than every 100 ms.
#define SESSION_OF(listed, transaction)                                                                                                    \
    "IFNULL(" listed ".trx_mysql_thread_id, (SELECT processlist_id FROM performance_schema.threads WHERE thread_id = (SELECT thread_id "   \
    "FROM performance_schema.data_locks WHERE engine_transaction_id = " transaction " AND lock_type = 'TABLE' LIMIT 1)))"
static const char ROW_LOCKS[] =
    "SELECT " SESSION_OF("r", "w.requesting_engine_transaction_id") " AS waiting, " SESSION_OF("t", "w.blocking_engine_transaction_id")
    ", EXISTS (SELECT 1 FROM performance_schema.data_lock_waits WHERE requesting_engine_transaction_id = w.blocking_engine_transaction_id) "
    "FROM performance_schema.data_lock_waits w "
    "LEFT JOIN information_schema.innodb_trx r ON r.trx_id = w.requesting_engine_transaction_id "
    "LEFT JOIN information_schema.innodb_trx t ON t.trx_id = w.blocking_engine_transaction_id HAVING waiting IN";

// A backup stops the whole node on purpose, and may.
#define OF_BACKUPS "('GLOBAL', 'COMMIT', 'BACKUP LOCK')"
#define STRONG "('EXCLUSIVE', 'SHARED_NO_READ_WRITE', 'SHARED_NO_WRITE', 'SHARED_READ_ONLY')"
static const char METADATA_LOCKS[] =
    "SELECT a.processlist_id, b.processlist_id, IF(h.lock_status = 'PENDING', 'M', 0), "
    "b.processlist_info FROM performance_schema.metadata_locks w "
    "JOIN performance_schema.threads a ON a.thread_id = w.owner_thread_id "
    "JOIN performance_schema.metadata_locks h ON h.object_type = w.object_type AND h.object_schema <=> w.object_schema "
    "AND h.object_name <=> w.object_name AND h.owner_thread_id <> w.owner_thread_id "
    "JOIN performance_schema.threads b ON b.thread_id = h.owner_thread_id WHERE w.lock_status = 'PENDING' "
    "AND (h.lock_type IN " STRONG " OR h.lock_type = 'SHARED' AND h.object_name IS NULL OR h.lock_status = 'GRANTED' AND "
    "(w.lock_type IN " STRONG " OR w.lock_type = 'SHARED_UPGRADABLE' AND h.lock_type = w.lock_type)) "
    "AND w.object_type NOT IN " OF_BACKUPS " AND a.processlist_id IN";

// After FLUSH TABLES nobody can open a table until all have closed it, and the server shows no lock for that. An idle session has a table
// open only by LOCK TABLES.
static const char OPEN_TABLES[] =
    "SELECT a.processlist_id, b.processlist_id, 0, b.processlist_info FROM performance_schema.threads a "
    "JOIN performance_schema.metadata_locks w ON w.owner_thread_id = a.thread_id AND w.object_type = 'TABLE' "
    "JOIN performance_schema.metadata_locks h ON h.object_type = 'TABLE' AND h.object_schema = w.object_schema "
    "AND h.object_name = w.object_name AND h.lock_status = 'GRANTED' "
    "JOIN performance_schema.threads b ON b.thread_id = h.owner_thread_id WHERE a.processlist_state = 'Waiting for table flush' "
    "AND NOT b.processlist_state <=> a.processlist_state AND (b.processlist_command <> 'Sleep' OR h.lock_type IN " STRONG ") "
    "AND a.processlist_id IN";

#endif
