// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

#include "commit.h"

#include "api.h"
#include "applier_commit.h"
#include "base/park.h"
#include "base/provider.h"
#include "batch_turn.h"
#include "conflicts.h"
#include "created_check.h"
#include "ddl_check.h"
#include "ddl_waits.h"
#include "guard/guard.h"
#include "log_once.h"
#include "long_ddl.h"
#include "mariadb/parallel_replica.h"
#include "mariadb/postponed_kill.h"
#include "mariadb/unlogged_commit.h"
#include "order/event.h"
#include "order/feed.h"
#include "order/hold.h"
#include "order/orphans.h"
#include "order/progress.h"
#include "order/shield.h"
#include "order/trx.h"
#include "order/votes.h"
#include "session/calls.h"
#include "session/status.h"
#include "watch.h"
#include "write_set/write_set.h"

#include <stdlib.h>

static wsrep_status_t enter_local(struct provider *p, struct trx *trx) {
    debug_sync(&p->debug_sync, DEBUG_SYNC_BEFORE_LOCAL_COMMIT_MONITOR_ENTER);
    debug_sync(&p->debug_sync, DEBUG_SYNC_COMMIT_MONITOR_MASTER_ENTER);
    pthread_mutex_lock(&trx->lock);
    const enum trx_state state = trx->state;
    const bool interruptible = state == TRX_CERTIFIED;
    bool aborted = interruptible && trx->must_abort;
    if (state == TRX_FAILED) {
        atomic_store(&trx->commit_waiter.state, WAITER_IDLE); // brute force is over for it: who interrupts it has it pass out of turn
    }
    pthread_mutex_unlock(&trx->lock);
    if (!aborted) {
        struct waiter own = {0};
        monitor_arrived(&p->commit, trx->seqno);
        const bool found = interruptible || state == TRX_FAILED;
        if (monitor_wait(&p->commit, found ? &trx->commit_waiter : &own, trx->seqno - 1, PARK_FOREVER) == MONITOR_INTERRUPTED &&
            state == TRX_FAILED) {
            return WSREP_TRX_FAIL;
        }
        if (interruptible) {
            ddl_await_as_client(p, trx);
        }
    }
    pthread_mutex_lock(&trx->lock);
    aborted = interruptible && trx->must_abort;
    if (aborted) {
        shield_lost(p->shield, trx->seqno);
        // A fragment is not replayed: its transaction rolls back as a whole.
        trx->state = trx->flags & WSREP_FLAG_TRX_END ? TRX_MUST_REPLAY : TRX_FAILED;
    } else if (interruptible) {
        trx->state = TRX_COMMITTING;
        trx->is_unlogged = trx->flags & WSREP_FLAG_TRX_END && commit_is_unlogged(trx->seqno);
    }
    pthread_mutex_unlock(&trx->lock);
    if (!aborted) {
        hold_await(p->hold, trx->seqno);
        monitor_entered(&p->commit, trx->seqno);
    }
    return aborted ? WSREP_BF_ABORT : WSREP_OK;
}

wsrep_status_t provider_commit_order_enter(wsrep_t *w, const wsrep_ws_handle_t *handle, const wsrep_trx_meta_t *meta) {
    struct provider *p = provider_of(w);
    struct trx *trx = trx_of(p, handle);
    if (trx) {
        return trx->seqno < 0 ? WSREP_TRX_MISSING : enter_local(p, trx);
    }
    struct remote *remote = handle->opaque;
    const int64_t seqno = remote && remote->kind == HANDLE_REMOTE ? remote->seqno : meta->gtid.seqno;
    if (seqno < 0) {
        return WSREP_TRX_MISSING;
    }
    debug_sync(&p->debug_sync, DEBUG_SYNC_COMMIT_MONITOR_SLAVE_ENTER);
    const int64_t arrived_at = now_ns();
    monitor_arrived(&p->commit, seqno);
    if (!applier_commit_await_turn(p, seqno)) {
        return WSREP_BF_ABORT;
    }
    monitor_entered(&p->commit, seqno);
    if (remote && remote->kind == HANDLE_REMOTE && remote->event && !remote->arrived_at) {
        remote->arrived_at = arrived_at;
        remote->entered_at = now_ns();
        if (remote->event->was_logged) {
            log_once_omit(p);
        } else {
            batch_turn_begins(p, remote);
        }
    }
    return WSREP_OK;
}

wsrep_status_t provider_commit_order_leave(wsrep_t *w, const wsrep_ws_handle_t *handle, const wsrep_trx_meta_t *meta,
                                           const wsrep_buf_t *error) {
    struct provider *p = provider_of(w);
    struct trx *trx = trx_of(p, handle);
    int64_t seqno = meta->gtid.seqno;
    bool is_ddl = false;
    if (trx) {
        pthread_mutex_lock(&trx->lock);
        seqno = trx->seqno;
        const bool keeps_turn = trx->state == TRX_COMMITTING && trx->is_unlogged && !error_given(error);
        trx->commit_left = !keeps_turn;
        trx->has_failed_replay = trx->state == TRX_REPLAYING && error_given(error);
        if (trx->state == TRX_COMMITTING) {
            trx->state = TRX_ORDERED_COMMIT;
        }
        pthread_mutex_unlock(&trx->lock);
        if (keeps_turn) {
            return WSREP_OK;
        }
    } else {
        struct remote *remote = handle->opaque;
        if (remote && remote->kind == HANDLE_REMOTE) {
            if (batch_turn_ends(p, remote, error_given(error))) {
                return WSREP_OK;
            }
            seqno = remote->seqno;
            remote->commit_left = true;
            is_ddl = remote->event && remote->event->flags & WSREP_FLAG_ISOLATION;
            if (is_ddl) {
                long_ddl_finish(p, seqno);
            }
        }
        if (seqno < 0) {
            return WSREP_TRX_MISSING;
        }
    }
    if (is_ddl) {
        if (ddl_check_end(seqno, true, error) == OUTCOME_NOT_COMPARED && error_given(error)) {
            vote(p, seqno, error->ptr, error->len);
        }
    } else if (error_given(error)) {
        write_set_failed(p, seqno, error->ptr, error->len);
    }
    monitor_leave(&p->commit, seqno);
    return WSREP_OK;
}

void trx_leave_order(struct provider *p, struct trx *trx) {
    if (trx->seqno < 0) {
        return;
    }
    if (!trx->commit_left && !trx->apply_left) {
        trx->commit_left = trx->apply_left = true;
        feed_leave(p, trx->seqno, trx->order);
        return;
    }
    if (!trx->commit_left) {
        trx->commit_left = true;
        monitor_leave(&p->commit, trx->seqno);
    }
    if (!trx->apply_left) {
        trx->apply_left = true;
        monitor_leave(&p->apply, trx->seqno);
        session_released(p);
    }
}

// A fragment is through: the transaction goes on under the same handle.
static wsrep_status_t next_fragment(struct provider *p, struct trx *trx) {
    trx_leave_order(p, trx);
    ws_clear(&trx->ws);
    call_clear(&trx->call);
    pthread_mutex_lock(&trx->lock);
    const bool aborted = trx->must_abort;
    const int64_t seqno = trx->seqno;
    trx_begin_again(trx);
    trx->must_abort = aborted;
    trx->previous_seqno = seqno;
    pthread_mutex_unlock(&trx->lock);
    return aborted ? WSREP_BF_ABORT : WSREP_OK;
}

wsrep_status_t provider_release(wsrep_t *w, wsrep_ws_handle_t *handle) {
    struct provider *p = provider_of(w);
    struct trx *trx = trx_of(p, handle);
    if (!trx) {
        return WSREP_OK;
    }
    const bool through = trx->state == TRX_ORDERED_COMMIT;
    if (through && !(trx->flags & WSREP_FLAG_TRX_END)) {
        return next_fragment(p, trx);
    }
    if (through && !trx->commit_left) {
        unlogged_commit_finish();
        trx->commit_left = true;
        monitor_leave(&p->commit, trx->seqno);
    }
    if (through) {
        atomic_fetch_add_explicit(&p->counters->local_commits, 1, memory_order_relaxed);
        postponed_kill_restore(guard_may_run_client_text());
    } else if (trx->seqno >= 0 && !trx->commit_left && (trx->state == TRX_CERTIFIED || trx->state == TRX_MUST_REPLAY)) {
        provider_log(p, WSREP_LOG_ERROR,
            "The server gave up transaction %llu, which the group committed as %lld: this node's data may differ",
                     (unsigned long long)trx->id, (long long)trx->seqno);
    } else if (trx->seqno < 0) {
        parallel_replica_report_kill();
    }
    conflict_tell(p, trx);
    trx_leave_order(p, trx);
    if (through || (trx->state == TRX_REPLAYING && !trx->has_failed_replay)) {
        created_check_committed(p, trx->seqno, (struct bytes){trx->ws.data.at, trx->ws.data.length}, !through);
    }
    trx_release(p, trx);
    handle->opaque = NULL;
    return WSREP_OK;
}

void provider_committed(struct provider *p, struct trx *trx) {
    atomic_fetch_add_explicit(&p->counters->local_commits, 1, memory_order_relaxed);
    trx_leave_order(p, trx);
    trx_release(p, trx);
}

static void hand_over(struct provider *p, struct trx *trx, bool has_no_effect) {
    wsrep_trx_meta_t meta;
    trx_meta(p, trx, &meta);
    struct event *event = own_event(&trx->ws, &meta, trx->flags, has_no_effect);
    if (!event) {
        abort(); // a hole in the order would stop the node for ever, silently
    }
    monitor_leave(&p->commit, trx->seqno); // it changes no data, and all appliers may be waiting behind it
    feed_push_early(p, event);
    watch_call_appliers(p);
    trx_release(p, trx);
}

void provider_hand_over(struct provider *p, struct trx *trx) {
    conflict_tell(p, trx);
    hand_over(p, trx, trx->state == TRX_FAILED);
}

void provider_committed_without_seqno(struct provider *p, struct trx *trx) {
    atomic_fetch_add_explicit(&p->counters->local_commits, 1, memory_order_relaxed);
    hand_over(p, trx, true);
}
