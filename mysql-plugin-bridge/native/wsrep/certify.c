// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

// certify() as the server sees it.
#include "api.h"
#include "base/park.h"
#include "base/provider.h"
#include "client/row_hooks.h"
#include "commit.h"
#include "guard/guard.h"
#include "guard/unchecked_rows.h"
#include "mariadb/binlog_cache.h"
#include "mariadb/parallel_replica.h"
#include "order/shield.h"
#include "order/trx.h"
#include "pause.h"
#include "prepare_order.h"
#include "sending.h"
#include "session/identity.h"
#include "session/status.h"

enum { CROWD = 4 }; // of open transactions that write

// A client that is woken by its verdict mostly sleeps again until its turn to commit. It can sleep through if the server does nothing
// between the two. With a binary log the server prepares there, and forced prepares must not run one after the other.
static bool may_wake_once(struct provider *p, uint32_t flags, bool is_ticketed) {
    const uint32_t whole = WSREP_FLAG_TRX_START | WSREP_FLAG_TRX_END;
    return p->options.wakes_once && (flags & whole) == whole && !is_ticketed &&
           (is_mariadb_without_binlog() || prepare_order_is_needed(p)) &&
           atomic_load_explicit(&p->trxs->count, memory_order_relaxed) >= CROWD && !debug_sync_holds_appliers(&p->debug_sync);
}

// Server and group agree on who goes first: the call-backs run one after the other in the order of the verdicts.
static void pass_ticket(struct provider *p, struct trx *trx, const wsrep_seq_cb_t *sequence, bool call_back) {
    struct waiter waiter = {0};
    monitor_wait(&p->tickets, &waiter, (int64_t)trx->ticket - 1, PARK_FOREVER);
    if (call_back) {
        sequence->fn(sequence->ctx);
    }
    monitor_leave(&p->tickets, (int64_t)trx->ticket);
}

static bool is_to_commit(struct trx *trx) {
    pthread_mutex_lock(&trx->lock);
    const bool commits = trx->state != TRX_FAILED && !trx->must_abort;
    pthread_mutex_unlock(&trx->lock);
    return commits;
}

// Another client's unchecked rows may have overtaken it on the way to the sidecar. A replay finds them, as the other nodes do.
// LOCK TABLES has locked the children, too, and a replay would give those locks up.
static void replay_if_overtaken(struct trx *trx) {
    if (!(trx->flags & WSREP_FLAG_ROLLBACK) && !trx->is_unshielded && unchecked_rows_may_be_missed(&trx->ws, trx->lacks_gap_locks_since) &&
        !guard_has_locked_tables()) {
        pthread_mutex_lock(&trx->lock);
        trx->must_abort = true;
        pthread_mutex_unlock(&trx->lock);
    }
}

static wsrep_status_t ordered_result(struct provider *p, struct trx *trx, const wsrep_seq_cb_t *sequence) {
    replay_if_overtaken(trx);
    if (sequence) {
        pass_ticket(p, trx, sequence, is_to_commit(trx));
    }
    if (trx->flags & WSREP_FLAG_TRX_END && prepare_order_is_needed(p) && is_to_commit(trx)) {
        monitor_wait(&p->commit, &trx->commit_waiter, trx->seqno - 1, PARK_FOREVER); // brute force ends this wait
    }
    pthread_mutex_lock(&trx->lock);
    const bool negative = trx->state == TRX_FAILED;
    const bool end = trx->flags & WSREP_FLAG_TRX_END;
    const bool aborted = trx->must_abort;
    if (!negative && aborted) {
        shield_lost(p->shield, trx->seqno);
        trx->state = end ? TRX_MUST_REPLAY : TRX_FAILED;
    }
    pthread_mutex_unlock(&trx->lock);
    if (negative) {
        order_await_turn(p, trx->seqno); // a paused server tells its client nothing of what comes behind the pause
        atomic_fetch_add_explicit(&p->counters->local_cert_failures, 1, memory_order_relaxed);
    } else {
        atomic_fetch_add_explicit(&p->counters->certified, 1, memory_order_relaxed);
        atomic_fetch_add_explicit(&p->counters->deps_distance, trx->seqno - trx->depends_on, memory_order_relaxed);
    }
    if (!negative && !aborted) {
        return WSREP_OK;
    }
    if (!end) {
        trx_leave_order(p, trx); // the server forgets the place of a fragment that failed
        return WSREP_TRX_FAIL;
    }
    return negative ? WSREP_TRX_FAIL : WSREP_BF_ABORT;
}

// XA COMMIT and XA ROLLBACK in another session than that of XA PREPARE name the transaction here, and have no handle. OK would have
// them carried out on this node alone.
static bool ends_prepared(const wsrep_ws_handle_t *handle, const wsrep_trx_meta_t *meta) {
    return meta && meta->stid.trx != 0 && meta->stid.trx != UINT64_MAX && meta->stid.trx != handle->trx_id;
}

static wsrep_status_t submit(struct provider *p, wsrep_conn_id_t connection, wsrep_ws_handle_t *handle, uint32_t flags,
                              wsrep_trx_meta_t *meta, const wsrep_seq_cb_t *sequence) {
    struct trx *trx = trx_of(p, handle);
    if (!trx && ends_prepared(handle, meta)) {
        provider_log(p, WSREP_LOG_ERROR, "XA transaction %llu is not ended: with replication, only the session that prepared it can end it",
                     (unsigned long long)meta->stid.trx);
        return WSREP_NOT_IMPLEMENTED;
    }
    meta_undefined(meta);
    if (!trx) {
        return WSREP_OK; // no keys, no data: nothing to agree upon
    }
    handle->opaque = trx;
    if (meta) {
        meta->stid.node = session_id(p->session);
        meta->stid.trx = trx->id;
        meta->stid.conn = connection;
    }
    const bool is_in_order = !(flags & WSREP_FLAG_TRX_END) || parallel_replica_await_prior_commits();
    pthread_mutex_lock(&trx->lock);
    const bool aborted = trx->must_abort;
    trx->connection_id = connection;
    trx->flags = flags & WSREP_FLAGS_MASK;
    if (!(flags & WSREP_FLAG_TRX_END)) {
        trx->fragment_query_id = guard_next_query_id();
    }
    trx->ticketed = sequence != NULL;
    trx->wakes_once = may_wake_once(p, flags, trx->ticketed);
    trx->state = aborted || !is_in_order ? TRX_ABORTING : TRX_REPLICATING;
    pthread_mutex_unlock(&trx->lock);
    if (aborted) {
        return WSREP_TRX_FAIL;
    }
    if (!is_in_order) {
        return WSREP_WARNING; // the worker rolls back and retries. After a failed certification it would stop the replica
    }
    debug_sync(&p->debug_sync, DEBUG_SYNC_BEFORE_REPLICATE);
    if (!has_plugin() && client_provider && flags & WSREP_FLAG_TRX_END && !(flags & WSREP_FLAG_ROLLBACK)) {
        trx->locker = row_hooks_locker(client_session());
    }
    const wsrep_status_t status = certify_send(p, trx, trx->flags);
    trx->locker = NULL;
    if (trx->wakes_once) {
        monitor_forget(&p->commit, &trx->commit_waiter);
    }
    if (status != WSREP_OK) {
        pthread_mutex_lock(&trx->lock);
        trx->state = TRX_ABORTING;
        pthread_mutex_unlock(&trx->lock);
        return status;
    }
    trx_meta(p, trx, meta);
    debug_sync(&p->debug_sync, DEBUG_SYNC_AFTER_REPLICATE);
    debug_sync(&p->debug_sync, DEBUG_SYNC_LOCAL_MONITOR_MASTER_ENTER);
    debug_sync(&p->debug_sync, DEBUG_SYNC_BEFORE_CERTIFY_APPLY_MONITOR_ENTER);
    debug_sync(&p->debug_sync, DEBUG_SYNC_APPLY_MONITOR_MASTER_ENTER);
    const wsrep_status_t result = ordered_result(p, trx, sequence);
    debug_sync(&p->debug_sync, DEBUG_SYNC_AFTER_CERTIFY_APPLY_MONITOR_ENTER);
    return result;
}

wsrep_status_t provider_certify(wsrep_t *w, wsrep_conn_id_t connection, wsrep_ws_handle_t *handle, uint32_t flags, wsrep_trx_meta_t *meta) {
    return submit(provider_of(w), connection, handle, flags, meta, NULL);
}

EXPORT wsrep_status_t wsrep_certify_v1(wsrep_t *w, wsrep_conn_id_t connection, wsrep_ws_handle_t *handle, uint32_t flags,
                                       wsrep_trx_meta_t *meta, const wsrep_seq_cb_t *sequence) {
    return submit(provider_of(w), connection, handle, flags, meta, sequence && sequence->fn ? sequence : NULL);
}

