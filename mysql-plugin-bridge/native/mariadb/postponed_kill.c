// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

// MariaDB postpones a kill that meets a commit, but restores it only after a statement that leaves a transaction open. Meanwhile it
// postpones all further kills. So nothing could stop a procedure that writes in a loop with autocommit.
#include "postponed_kill.h"

#include "base/symbols.h"

#include <pthread.h>

enum { ER_QUERY_INTERRUPTED = 1317, ER_STATEMENT_TIMEOUT = 1969 };

static struct {
    void *(*session)(void);
    int (*kill_error)(void *session);
    void (*restore_kill)(void *session); // it replaces the kill that is in effect with the postponed one, or with none
    bool is_found;
} server;

// The server releases a transaction under the session's LOCK_thd_data, which keeps KILL and the timer out. A debug build insists on
// LOCK_thd_kill, which must not be taken after that lock.
static void find_symbols(void) {
    server.is_found = server_is_mariadb() && !server_is_debug_build() && symbol_bind(&server.session, SYMBOL_CURRENT_THD) &&
                      symbol_bind(&server.kill_error, SYMBOL_THD_KILLED_ERRNO) &&
                      symbol_bind(&server.restore_kill, SYMBOL_RESTORE_KILL_AFTER_COMMIT);
}

void postponed_kill_restore(bool is_client_statement) {
    static pthread_once_t looked_for = PTHREAD_ONCE_INIT;
    pthread_once(&looked_for, find_symbols);
    void *session = server.is_found ? server.session() : NULL;
    if (!session || server.kill_error(session) != 0) {
        return;
    }
    server.restore_kill(session);
    // The server would skip the request's further statements, although it announces their results to the client.
    const int error = server.kill_error(session);
    if (is_client_statement && (error == ER_QUERY_INTERRUPTED || error == ER_STATEMENT_TIMEOUT)) {
        server.restore_kill(session);
    }
}
