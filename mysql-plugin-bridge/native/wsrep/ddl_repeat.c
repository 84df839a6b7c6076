// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

#include "ddl_repeat.h"

#include "applier.h"
#include "base/park.h"
#include "base/provider.h"
#include "base/symbols.h"
#include "base/uuid.h"
#include "ddl_check.h"
#include "long_ddl.h"
#include "mariadb/checkpoint.h"
#include "mariadb/ddl_tables.h"
#include "mariadb/saved_state.h"
#include "order/event.h"
#include "order/feed.h"
#include "order/passing.h"

#include <stdlib.h>

void ddl_repeat_find(struct provider *p) {
    struct ddl_repeat *repeat = p->ddl_repeat;
    const uint8_t *only_recovers = symbol_address(SYMBOL_WSREP_RECOVERY);
    if (!only_recovers || *only_recovers) {
        return;
    }
    repeat->state = ddl_record_read(p->args.data_dir, &repeat->record);
    if (repeat->state == DDL_RECORD_UNREADABLE) {
        provider_log(p, WSREP_LOG_WARN, "The file %s in the data directory cannot be read, so the data may lack a DDL statement. This "
                     "node asks for a snapshot", DDL_RECORD_FILE);
        saved_state_doubt(p);
        p->start = (wsrep_gtid_t){.seqno = WSREP_SEQNO_UNDEFINED};
    } else if (repeat->state == DDL_RECORD_READ) {
        ddl_statement_read(&repeat->statement, repeat->record.data);
        repeat->run = (struct ddl_run){.seqno = repeat->record.position.seqno, .began_at = now_ns(), .words = repeat->statement.words};
        ddl_report_phase(p, &repeat->run, DDL_REPEATED, "");
    }
}

void ddl_repeat_destroy(struct ddl_repeat *repeat) {
    free(repeat->record.memory);
    repeat->record = (struct ddl_record){0};
    repeat->state = DDL_RECORD_NONE;
}

static void end(struct provider *p, struct bytes changed_tables) {
    struct ddl_repeat *repeat = p->ddl_repeat;
    long_ddl_remove_record(p, changed_tables);
    if (repeat->state == DDL_RECORD_READ) {
        ddl_report_phase(p, &repeat->run, DDL_ENDED, "");
    }
    ddl_repeat_destroy(repeat);
}

void ddl_repeat_forget(struct provider *p) {
    if (p->ddl_repeat->state != DDL_RECORD_NONE) {
        end(p, (struct bytes){0});
    }
}

void ddl_repeat_begin_at(struct provider *p, const wsrep_gtid_t *position) {
    const wsrep_gtid_t *recorded = &p->ddl_repeat->record.position;
    if (p->ddl_repeat->state == DDL_RECORD_READ && uuid_equal(&position->uuid, &recorded->uuid) && position->seqno < recorded->seqno) {
        ddl_repeat_forget(p);
    }
}

// The position is beyond the statement already.
static bool keep_position(void *provider) {
    debug_sync(&((struct provider *)provider)->debug_sync, DEBUG_SYNC_DDL_COMMITTED);
    return false;
}

static void run_again(struct provider *p, void *recv_ctx) {
    struct ddl_repeat *repeat = p->ddl_repeat;
    provider_log(p, WSREP_LOG_INFO, "DDL %lld (%s) had not ended when the server stopped. It runs again before this node is synced",
                 (long long)repeat->run.seqno, repeat->run.words);
    repeat->run.began_at = now_ns();
    ddl_report_phase(p, &repeat->run, DDL_REPEATED, "");
    debug_sync(&p->debug_sync, DEBUG_SYNC_DDL_BEGINS);
    const struct event event = {.seqno = repeat->run.seqno,
                                .depends_on = repeat->run.seqno - 1,
                                .flags = repeat->record.flags,
                                .certified = true,
                                .data = (uint8_t *)repeat->record.data.at,
                                .data_length = repeat->record.data.length};
    ddl_check_begin(p, repeat->record.data);
    apply_again(p, &event, recv_ctx);
    ddl_check_forget();
    checkpoint_unguard();
    checkpoint_restore_count(); // the statement was counted before the crash
    debug_sync(&p->debug_sync, DEBUG_SYNC_DDL_ENDED);
}

void ddl_repeat_run(struct provider *p, void *recv_ctx) {
    struct ddl_repeat *repeat = p->ddl_repeat;
    if (repeat->state != DDL_RECORD_READ) {
        ddl_repeat_forget(p); // one that cannot be read: an operator has begun a new history with this data
        return;
    }
    uint64_t hash;
    const bool is_hashed = ddl_tables_hash(p->args.data_dir, repeat->record.names, &hash);
    if (is_hashed && hash != repeat->record.tables_hash) {
        provider_log(p, WSREP_LOG_INFO, "DDL %lld (%s) had committed before the server stopped", (long long)repeat->run.seqno,
                     repeat->run.words);
    } else if (is_hashed && checkpoint_guard(keep_position, p)) {
        run_again(p, recv_ctx);
    } else {
        saved_state_doubt(p);
        feed_fail(p, "the data may lack a DDL statement that this server cannot run again");
        return;
    }
    // Other nodes may still run it, and then its tables' writers are held back here, too.
    passing_begin(p->passing, repeat->run.seqno, repeat->record.names, false, false);
    passing_end(p->passing);
    end(p, repeat->record.names);
}
