// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

// Statements that every node executes alone, at the same place in the order.
#include "api.h"
#include "base/park.h"
#include "base/provider.h"
#include "base/suspects.h"
#include "commit.h"
#include "copy_source.h"
#include "ddl_check.h"
#include "ddl_notes.h"
#include "ddl_waits.h"
#include "guard/guard.h"
#include "long_ddl.h"
#include "mariadb/batch_proof.h"
#include "mariadb/leased_table.h"
#include "mariadb/waiting_client.h"
#include "order/ddl_gate.h"
#include "order/event.h"
#include "order/feed.h"
#include "order/hold.h"
#include "order/orphans.h"
#include "order/shield.h"
#include "order/trx.h"
#include "order/votes.h"
#include "pause.h"
#include "sending.h"
#include "session/status.h"
#include "unknown_outcome.h"
#include "watch.h"
#include "write_set/write_set.h"

#include <stdio.h>
#include <stdlib.h>

static bool collect(const struct provider *p, struct trx *trx, const wsrep_key_t *keys, size_t keys_num,
                    const wsrep_buf_t *action, size_t count) {
    bool ok = true;
    for (size_t i = 0; ok && i < keys_num; i++) {
        ok = ws_append_key(&trx->ws, keys[i].key_parts, keys[i].key_parts_num, WSREP_KEY_EXCLUSIVE);
    }
    for (size_t i = 0; ok && i < count; i++) {
        ok = ws_append_data(&trx->ws, p->spills, action[i].ptr, action[i].len);
    }
    return ok;
}

static void copy_name(char name[NAME_BYTES], const wsrep_key_t *key, size_t part) {
    const wsrep_buf_t text = part < key->key_parts_num && key->key_parts[part].ptr ? key->key_parts[part] : (wsrep_buf_t){"", 0};
    snprintf(name, NAME_BYTES, "%.*s", (int)text.len, (const char *)text.ptr);
}

// The scrub compares what the statement names, once all nodes have run it.
static void suspect(const wsrep_key_t *keys, size_t keys_num) {
    for (size_t i = 0; i < keys_num; i++) {
        char database[NAME_BYTES];
        char table[NAME_BYTES];
        copy_name(database, &keys[i], 0);
        copy_name(table, &keys[i], 1);
        suspects_add(SUSPICION_DDL, database, table);
    }
    if (keys_num == 0) {
        suspects_add(SUSPICION_DDL, "mysql", "");
    }
}

// Alone: everything before it is done, and everything behind it waits for its place in the commit order. False: it is to give way.
static bool await_turn(struct provider *p, struct toi *toi) {
    const int64_t before = toi->trx->seqno - 1;
    return monitor_wait(&p->commit, &toi->commit_waiter, before, PARK_FOREVER) == MONITOR_ENTERED &&
           monitor_wait(&p->apply, &toi->apply_waiter, before, PARK_FOREVER) == MONITOR_ENTERED &&
           (toi->trx->state == TRX_FAILED || ddl_await_as_client(p, toi->trx));
}

// All nodes execute it, so this one does: an applier, when the client has given back the locks that those before it wait for.
static void hand_over(struct provider *p, struct trx *trx) {
    wsrep_trx_meta_t meta;
    trx_meta(p, trx, &meta);
    struct event *event = own_event(&trx->ws, &meta, trx->flags, trx->state == TRX_FAILED);
    if (!event) {
        abort(); // a hole in the order would stop the node for ever, silently
    }
    shield_lost(p->shield, trx->seqno);
    feed_push_early(p, event);
    watch_call_appliers(p);
}

static wsrep_status_t start(struct provider *p, wsrep_conn_id_t connection, const wsrep_key_t *keys, size_t keys_num,
                            const wsrep_buf_t *action, size_t count, uint32_t flags, wsrep_trx_meta_t *meta) {
    struct toi *toi = calloc(1, sizeof *toi);
    struct trx *trx = toi ? trx_new(p, UINT64_MAX, false) : NULL;
    if (!trx || !collect(p, trx, keys, keys_num, action, count)) {
        free(toi);
        if (trx) {
            trx_release(p, trx);
        }
        return WSREP_NODE_FAIL;
    }
    trx->connection_id = connection;
    trx->flags = (flags & WSREP_FLAGS_MASK) | WSREP_FLAG_ISOLATION;
    trx->state = TRX_REPLICATING;
    toi->connection_id = connection;
    toi->trx = trx;
    wsrep_status_t status = ddl_hold_back(p, trx, trx->flags); // first, since a lease may begin meanwhile
    const struct bytes events = count == 1 ? (struct bytes){action->ptr, action->len} : (struct bytes){0};
    if (status == WSREP_OK && !has_plugin() && !leased_table_admits(p->lease, connection, keys, keys_num, events)) {
        status = WSREP_SIZE_EXCEEDED; // the server takes that for final, and leaves the client the reason
    }
    debug_sync(&p->debug_sync, DEBUG_SYNC_BEFORE_REPLICATE);
    status = status == WSREP_OK ? certify_send(p, trx, trx->flags) : status;
    if (status != WSREP_OK) {
        free(toi);
        trx_release(p, trx);
        return status;
    }
    if (!has_plugin()) {
        ddl_gate_let_pass(p, trx->seqno); // else the client would wait behind the gate with its locks
    }
    suspect(keys, keys_num);
    watch_add(p, toi);
    if (!await_turn(p, toi)) {
        watch_take(p, connection);
        hand_over(p, trx);
        trx_release(p, trx);
        free(toi);
        return WSREP_TRX_FAIL; // and without a place in the order, which the client would give back
    }
    hold_await(p->hold, trx->seqno);
    batch_proof_forget_tables(p->batch_proof);
    trx_meta(p, trx, meta);
    const bool failed = trx->state == TRX_FAILED || guard_finds_statement_outdated((struct bytes){trx->ws.data.at, trx->ws.data.length});
    if (failed) {
        atomic_fetch_add_explicit(&p->counters->local_cert_failures, 1, memory_order_relaxed);
    } else if (guard_withdraws_statement((struct bytes){trx->ws.data.at, trx->ws.data.length})) {
        return WSREP_SIZE_EXCEEDED; // the server gives back its place in the order, as after a conflict
    } else {
        const struct ddl_record write_set = {.position.seqno = trx->seqno,
                                             .flags = trx->flags,
                                             .names = {trx->ws.names.at, trx->ws.names.length},
                                             .data = {trx->ws.data.at, trx->ws.data.length}};
        ddl_check_begin(p, write_set.data);
        long_ddl_begin(p, &write_set, &connection);
        guard_begin_own_statement();
    }
    return failed ? WSREP_TRX_FAIL : WSREP_OK;
}

wsrep_status_t provider_to_execute_start(wsrep_t *w, wsrep_conn_id_t connection, const wsrep_key_t *keys, size_t keys_num,
                                         const wsrep_buf_t *action, size_t count, uint32_t flags, wsrep_trx_meta_t *meta) {
    meta_undefined(meta);
    if (!has_plugin() && !copy_source_admits_ddl(provider_of(w), connection)) {
        return WSREP_SIZE_EXCEEDED;
    }
    // The other nodes wait for this node's outcome, and flow control does not keep such a node near them.
    if (!has_plugin() && (status_desynced(provider_of(w)) || status_catches_up(provider_of(w))) && !guard_has_locked_tables()) {
        pause_catch_up(provider_of(w));
    }
    struct text completed = {0};
    wsrep_status_t status = WSREP_SIZE_EXCEEDED; // the server takes that for final, and leaves the client the reason
    const bool is_admitted = count != 1 || guard_admits_statement((struct bytes){action->ptr, action->len}, keys, keys_num, &completed);
    if (pause_take_kill() && is_admitted) { // the guard has judged by data that is out of date
        waiting_client_fail("The statement was killed while its node caught up, as by earlier DDL that needs its locks; try restarting "
                            "transaction");
    } else if (is_admitted) {
        const wsrep_buf_t instead = {completed.at, completed.length};
        status = start(provider_of(w), connection, keys, keys_num, completed.length > 0 ? &instead : action, count, flags, meta);
    }
    text_free(&completed);
    return status;
}

wsrep_status_t provider_to_execute_end(wsrep_t *w, wsrep_conn_id_t connection, const wsrep_buf_t *error) {
    struct provider *p = provider_of(w);
    struct toi *toi = watch_take(p, connection);
    if (!toi) {
        return WSREP_CONN_FAIL;
    }
    const int64_t seqno = toi->trx->seqno;
    const enum settlement settlement = ddl_check_end(seqno, false, error);
    ddl_check_forget();
    if (settlement == OUTCOME_POSTPONED || settlement == OUTCOME_DIFFERS) {
        provider_log(p, WSREP_LOG_WARN, "DDL %lld has ended on this node, and the cluster has not confirmed its outcome. Connection %llu "
                     "ends without an answer", (long long)seqno, (unsigned long long)connection);
        client_end();
    } else if (settlement == OUTCOME_NOT_COMPARED && error_given(error)) {
        vote(p, seqno, error->ptr, error->len);
    }
    guard_end_own_statement();
    long_ddl_end(p, seqno);
    trx_leave_order(p, toi->trx);
    trx_release(p, toi->trx);
    free(toi);
    ddl_note_failure(p, seqno);
    ddl_await_release(p, seqno, connection);
    return WSREP_OK;
}
