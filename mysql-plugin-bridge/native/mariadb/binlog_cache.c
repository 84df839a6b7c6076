// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

// A MariaDB without log_bin still collects the rows of a write set in its binary log's cache, but does not make that log a participant of
// the transaction. So a rollback of a statement, or to a savepoint from before the connection's first write, leaves rows in the cache. The
// other nodes would apply those, and skip the rows of the next statement. The provider therefore registers the participant, as the server
// does with log_bin (docs/internals/replication.md, "Partial rollbacks").
#include "binlog_cache.h"

#include "base/protections.h"
#include "base/provider.h"
#include "base/symbols.h"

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
    *(void **)&server.current_session = symbol_address(SYMBOL_CURRENT_THD);
    *(void **)&server.test_options = symbol_address(SYMBOL_THD_TEST_OPTIONS);
    *(void **)&server.mark_statement_start = symbol_address(SYMBOL_BINLOG_START_TRANS_AND_STMT);
    const bool has_participant = symbol_has_newest_name(SYMBOL_BINLOG_PARTICIPANT);
    server.participant = has_participant ? symbol_address(SYMBOL_BINLOG_PARTICIPANT) : NULL;
    server.handlerton = has_participant ? NULL : symbol_address(SYMBOL_BINLOG_PARTICIPANT);
    if (has_participant == symbol_has_newest_name(SYMBOL_TRANS_REGISTER_HA)) { // or it takes an object of another type
        *(void **)&server.join = symbol_address(SYMBOL_TRANS_REGISTER_HA);
    }
    server.emulation = symbol_address(SYMBOL_WSREP_EMULATE_BIN_LOG);
    if (server.current_session && server.test_options && server.mark_statement_start && server.join &&
        (server.participant || server.handlerton)) {
        server.is_emulated = server.emulation;
    }
}

void binlog_cache_init(void) {
    static pthread_once_t looked_for = PTHREAD_ONCE_INIT;
    pthread_once(&looked_for, find_symbols);
    if (!server.is_emulated) {
        protection_turn_off(PROTECTION_PARTIAL_ROLLBACKS);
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

bool binlog_cache_replace(const void *events, size_t length) {
    enum { FOR_WRITING = 2 };
    void *(*cache_of)(void *session, bool is_transactional);
    char (*fails_to_reset)(void *cache, int use, unsigned long long offset, char is_asynchronous, char drops_content);
    int (*fails_to_append)(void *cache, const void *bytes, size_t length);
    if (!server.current_session || !symbol_bind(&cache_of, SYMBOL_WSREP_GET_CACHE) ||
        !symbol_bind(&fails_to_reset, SYMBOL_REINIT_IO_CACHE) || !symbol_bind(&fails_to_append, SYMBOL_MY_B_SAFE_WRITE)) {
        return false;
    }
    void *cache = cache_of(server.current_session(), true);
    return cache && !fails_to_reset(cache, FOR_WRITING, 0, false, true) && (length == 0 || !fails_to_append(cache, events, length));
}
