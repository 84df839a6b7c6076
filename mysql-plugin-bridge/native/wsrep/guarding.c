// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

#include "guarding.h"

#include "client/sessions.h"
#include "copy_source.h"
#include "created_check.h"
#include "ddl_notes.h"
#include "event_scheduler.h"
#include "guard/guard.h"
#include "mariadb_clients.h"
#include "order/trx.h"
#include "pause.h"

// After these errors the server has undone rows that stay in the write set, so the transaction must not commit:
//  - the statement has sent a fragment;
//  - InnoDB fills an empty table in bulk, and then undoes earlier statements, too;
//  - InnoDB has rolled back by itself, as for SKIP LOCKED with innodb_lock_wait_timeout = 0.
static bool keeps_undone_rows(struct provider *p, uint64_t transaction, uint64_t query_id, bool has_engine_rolled_back) {
    struct trx *trx = trx_pin(p, transaction);
    if (!trx) {
        return false;
    }
    pthread_mutex_lock(&trx->lock);
    const bool keeps = trx->state == TRX_EXECUTING && !trx->must_abort &&
                       (query_id < trx->fragment_query_id || trx->fills_in_bulk || has_engine_rolled_back);
    pthread_mutex_unlock(&trx->lock);
    trx_unpin(p, trx);
    return keeps;
}

static void has_applied_statement(void) {
    ddl_keep_applier_error();
    mariadb_clients_note_ddl();
}

void guarding_start(struct provider *p) {
    guard_start((struct guard_host){p, pause_catch_up, keeps_undone_rows, has_applied_statement, copy_source_statement_begins,
                                    copy_source_statement_ends, created_check_end, event_scheduler_judge_run, session_statement_begins,
                                    session_statement_ends, session_was_reset, session_disconnects, session_is_released});
    mariadb_clients_start(p);
}
