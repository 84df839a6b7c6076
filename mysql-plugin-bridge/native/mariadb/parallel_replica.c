// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

// The workers of a parallel replica commit in the source's order, so they must get their seqnos in that order. Otherwise one worker has the
// turn in the cluster's order, and waits for another whose turn comes later. The server sees to that when it prepares a transaction, but
// without a binary log it commits in one phase.
#include "parallel_replica.h"

#include "base/symbols.h"
#include "server_locks.h"

#include <pthread.h>

enum { ER_QUERY_INTERRUPTED = 1317 };

static struct {
    void *(*session)(void);
    bool (*fails_to_await)(void *session); // it returns at once for any other session, and if it has waited already
    char (*is_replica)(const void *session);
    int (*kill_level)(const void *session);
    void (*raise_error)(unsigned error, const char *format, unsigned long flags, ...);
    bool is_found;
} server;

static void find_symbols(void) {
    server.is_found = server_is_mariadb() && symbol_bind(&server.session, SYMBOL_CURRENT_THD) &&
                      symbol_bind(&server.fails_to_await, SYMBOL_WAIT_FOR_PRIOR_COMMIT) &&
                      symbol_bind(&server.is_replica, SYMBOL_THD_IS_SLAVE) && symbol_bind(&server.kill_level, SYMBOL_THD_KILL_LEVEL) &&
                      symbol_bind(&server.raise_error, SYMBOL_MY_PRINTF_ERROR);
}

static void *calling_session(void) {
    static pthread_once_t looked_for = PTHREAD_ONCE_INIT;
    pthread_once(&looked_for, find_symbols);
    return server.is_found ? server.session() : NULL;
}

bool parallel_replica_await_prior_commits(void) {
    void *session = calling_session();
    return !session || !server.fails_to_await(session);
}

// The server kills a worker that has a lock for which an earlier transaction waits. If the kill arrives just before certification, the
// commit fails without an error, and a worker retries only after an error. An error that the session has already stays.
void parallel_replica_report_kill(void) {
    const void *session = calling_session();
    if (session && server.is_replica(session) && server.kill_level(session) != 0) {
        server.raise_error(ER_QUERY_INTERRUPTED, "Query execution was interrupted", 0);
    }
}

// The server leaves the rollback of a worker's failed commit to its retry, and a transaction that is replayed gets no retry. It would keep
// its row locks from the earlier write set for which the replay waits. For a replica without workers nothing is left to roll back.
void parallel_replica_roll_back(uint64_t connection) {
    char (*is_replica)(const void *session) = NULL;
    void (*enter)(void *session) = NULL;
    int (*roll_back)(void *session, bool all) = NULL;
    void *worker = server_own_thread(connection);
    if (worker && symbol_bind(&is_replica, SYMBOL_THD_IS_SLAVE) && is_replica(worker) && symbol_bind(&enter, SYMBOL_SET_CURRENT_THD) &&
        symbol_bind(&roll_back, SYMBOL_HA_ROLLBACK_TRANS)) {
        void *replayer = server_thread();
        enter(worker);
        roll_back(worker, true);
        enter(replayer);
    }
}
