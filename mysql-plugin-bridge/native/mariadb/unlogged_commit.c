// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

#include "unlogged_commit.h"

#include "base/protections.h"
#include "base/symbols.h"
#include "commit_settings.h"

enum { OPTION_BIN_LOG = 1 << 18 };

// As the XA standard defines it.
struct xa_id {
    long format, global_length, branch_length;
    char data[128];
};

bool commit_is_unlogged(int64_t seqno) {
    void *(*current_session)(void);
    long long (*options_of)(const void *session, long long mask);
    void (*copy_xid)(const void *session, struct xa_id *xid);
    long long (*seqno_of)(const struct xa_id *xid);
    if (!server_has_binlog() || !symbol_bind(&current_session, SYMBOL_CURRENT_THD) || !symbol_bind(&options_of, SYMBOL_THD_TEST_OPTIONS) ||
        !symbol_bind(&copy_xid, SYMBOL_THD_GET_XID) || !symbol_bind(&seqno_of, SYMBOL_WSREP_XID_SEQNO)) {
        return false;
    }
    struct xa_id xid; // so far only a prepare has given it the seqno
    copy_xid(current_session(), &xid);
    return seqno_of(&xid) != seqno || !options_of(current_session(), OPTION_BIN_LOG);
}

// Where prepares are not forced, the next one follows this commit in the redo log anyway (prepare_order.h).
void unlogged_commit_finish(void) {
    bool (*fails_to_flush)(void);
    if (server_forces_redo() && (!symbol_bind(&fails_to_flush, SYMBOL_HA_FLUSH_LOGS) || fails_to_flush())) {
        protection_turn_off(PROTECTION_PREPARE_ORDER);
    }
}
