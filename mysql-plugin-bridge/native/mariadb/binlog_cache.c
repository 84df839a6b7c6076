// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

// A MariaDB without log_bin still collects the rows of a write set in its binary log's cache, but does not make that log a participant of
// the transaction. So a rollback of a statement, or to a savepoint from before the connection's first write, leaves rows in the cache. The
// other nodes would apply those, and skip the rows of the next statement. The provider therefore registers the participant, as the server
// does with log_bin (docs/internals/replication.md, "Partial rollbacks").
#include "binlog_cache.h"

#include "base/provider.h"

#include <dlfcn.h>

// Bits of a session's options: autocommit is off, and BEGIN was given.
static const long long IN_TRANSACTION = 1LL << 19 | 1LL << 20;

static struct {
    const char *is_emulated; // the server sets it after it has loaded the provider; NULL: a symbol is missing
    const char *emulation;   // the same variable, whatever else is missing; NULL: the server is no MariaDB
    void *(*current_session)(void);
    long long (*test_options)(const void *session, long long options);
    void (*mark_statement_start)(void *session);
    void (*join)(void *session, bool whole_transaction, void *participant, unsigned long long id);
    void *participant;        // MariaDB 11.7 and later
    void *const *handlerton;  // earlier ones
} server;

static void find_symbols(void) {
    *(void **)&server.current_session = dlsym(RTLD_DEFAULT, "_current_thd");
    *(void **)&server.test_options = dlsym(RTLD_DEFAULT, "thd_test_options");
    *(void **)&server.mark_statement_start = dlsym(RTLD_DEFAULT, "_ZN3THD27binlog_start_trans_and_stmtEv");
    server.participant = dlsym(RTLD_DEFAULT, "binlog_tp");
    server.handlerton = dlsym(RTLD_DEFAULT, "binlog_hton");
    *(void **)&server.join = dlsym(RTLD_DEFAULT, server.participant ? "_Z17trans_register_haP3THDbP23transaction_participanty"
                                                                    : "_Z17trans_register_haP3THDbP10handlertony");
    server.emulation = dlsym(RTLD_DEFAULT, "wsrep_emulate_bin_log");
    if (server.current_session && server.test_options && server.mark_statement_start && server.join &&
        (server.participant || server.handlerton)) {
        server.is_emulated = server.emulation;
    }
}

void binlog_cache_init(struct provider *p) {
    static pthread_once_t looked_for = PTHREAD_ONCE_INIT;
    pthread_once(&looked_for, find_symbols);
    const char *has_binary_log = dlsym(RTLD_DEFAULT, "opt_bin_log");
    if (!server.is_emulated && server.emulation && !(has_binary_log && *has_binary_log)) {
        provider_log(p, WSREP_LOG_WARN, "This version of the server may replicate rows that a failed statement or ROLLBACK TO SAVEPOINT "
                     "has undone, which makes the nodes differ. Set log_bin to prevent that");
    }
}

bool is_mariadb_without_binlog(void) { return server.emulation && *server.emulation; }

void binlog_cache_follow_rollbacks(void) {
    void *session = server.is_emulated && *server.is_emulated ? server.current_session() : NULL;
    if (!session) {
        return;
    }
    // All three calls do nothing when they are repeated within a statement.
    void *participant = server.participant ? server.participant : *server.handlerton;
    server.mark_statement_start(session);
    if (server.test_options(session, IN_TRANSACTION)) {
        server.join(session, true, participant, 0);
    }
    server.join(session, false, participant, 0);
}
