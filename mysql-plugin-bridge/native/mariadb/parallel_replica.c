// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

// The workers of a parallel replica commit in the source's order, so they must get their seqnos in that order. Otherwise one worker has the
// turn in the cluster's order, and waits for another whose turn comes later. The server sees to that when it prepares a transaction, but
// without a binary log it commits in one phase.
#include "parallel_replica.h"

#include "base/symbols.h"
#include "server_locks.h"

#include <pthread.h>

static struct {
    void *(*session)(void);
    bool (*fails_to_await)(void *session); // it returns at once for any other session, and if it has waited already
    bool is_found;
} server;

static void find_symbols(void) {
    server.is_found = server_is_mariadb() && symbol_bind(&server.session, SYMBOL_CURRENT_THD) &&
                      symbol_bind(&server.fails_to_await, SYMBOL_WAIT_FOR_PRIOR_COMMIT);
}

bool parallel_replica_await_prior_commits(void) {
    static pthread_once_t looked_for = PTHREAD_ONCE_INIT;
    pthread_once(&looked_for, find_symbols);
    void *session = server.is_found ? server.session() : NULL;
    return !session || !server.fails_to_await(session);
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
