// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

// Transactions by the server's number. The client's own thread owns its transaction; others (brute force, rollback)
// find it by number and touch
// it only under its shard's lock, which keeps it alive, and its own.
#include "provider.h"

#include <stdlib.h>

void trx_table_init(struct trx_table *table) {
    memset(table, 0, sizeof *table);
    for (int i = 0; i < TRX_SHARDS; i++) {
        pthread_mutex_init(&table->shards[i].lock, NULL);
    }
}

static void destroy(struct trx *trx) {
    call_clear(&trx->call);
    ws_free(&trx->ws);
    pthread_mutex_destroy(&trx->lock);
    free(trx);
}

static void destroy_list(struct trx *trx) {
    while (trx) {
        struct trx *next = trx->next;
        destroy(trx);
        trx = next;
    }
}

void trx_table_destroy(struct trx_table *table) {
    for (int i = 0; i < TRX_SHARDS; i++) {
        for (int j = 0; j < TRX_BUCKETS; j++) {
            destroy_list(table->shards[i].buckets[j]);
        }
        destroy_list(table->shards[i].pool);
        pthread_mutex_destroy(&table->shards[i].lock);
    }
}

static struct trx_shard *shard_of(struct provider *p, uint64_t id) { return &p->trxs.shards[id % TRX_SHARDS]; }

static struct trx **bucket_of(struct trx_shard *shard, uint64_t id) { return &shard->buckets[id / TRX_SHARDS % TRX_BUCKETS]; }

static struct trx *find(struct trx_shard *shard, uint64_t id) {
    struct trx *trx = *bucket_of(shard, id);
    while (trx && trx->id != id) {
        trx = trx->next;
    }
    return trx;
}

void trx_begin_again(struct trx *trx) {
    trx->state = TRX_EXECUTING;
    trx->must_abort = false;
    trx->refused = false;
    trx->aborted_by = WSREP_SEQNO_UNDEFINED;
    trx->commit_left = false;
    trx->apply_left = false;
    trx->ticketed = false;
    trx->has_failed_replay = false;
    trx->flags = 0;
    trx->seqno = WSREP_SEQNO_UNDEFINED;
    trx->depends_on = WSREP_SEQNO_UNDEFINED;
    atomic_store(&trx->commit_waiter.state, WAITER_IDLE);
}

struct trx *trx_new(struct provider *p, uint64_t id, bool listed) {
    struct trx_shard *shard = shard_of(p, id);
    pthread_mutex_lock(&shard->lock);
    struct trx *trx = listed ? find(shard, id) : NULL;
    if (trx) {
        pthread_mutex_unlock(&shard->lock);
        return trx;
    }
    trx = shard->pool;
    if (trx) {
        shard->pool = trx->next;
        shard->pooled--;
    } else {
        trx = calloc(1, sizeof *trx);
        if (!trx) {
            pthread_mutex_unlock(&shard->lock);
            return NULL;
        }
        pthread_mutex_init(&trx->lock, NULL);
    }
    trx->kind = HANDLE_LOCAL;
    trx->id = id;
    trx->connection_id = 0;
    trx->previous_seqno = WSREP_SEQNO_UNDEFINED;
    trx->seen_at_most = INT64_MAX;
    trx->is_unshielded = false;
    trx->has_mixed_keys = p->mixed.is_on;
    trx->listed = listed;
    trx_begin_again(trx);
    if (listed) {
        struct trx **bucket = bucket_of(shard, id);
        trx->next = *bucket;
        *bucket = trx;
        atomic_fetch_add_explicit(&p->trxs.count, 1, memory_order_relaxed);
    }
    pthread_mutex_unlock(&shard->lock);
    return trx;
}

void trx_release(struct provider *p, struct trx *trx) {
    struct trx_shard *shard = shard_of(p, trx->id);
    ws_clear(&trx->ws);
    call_clear(&trx->call);
    pthread_mutex_lock(&shard->lock);
    if (trx->listed) {
        struct trx **at = bucket_of(shard, trx->id);
        while (*at != trx) {
            at = &(*at)->next;
        }
        *at = trx->next;
        atomic_fetch_sub_explicit(&p->trxs.count, 1, memory_order_relaxed);
    }
    const bool keep = shard->pooled < TRX_POOL_MAX;
    if (keep) {
        trx->next = shard->pool;
        shard->pool = trx;
        shard->pooled++;
    }
    pthread_mutex_unlock(&shard->lock);
    if (!keep) {
        destroy(trx);
    }
}

struct trx *trx_of(struct provider *p, const wsrep_ws_handle_t *handle) {
    if (handle->opaque) {
        struct trx *trx = handle->opaque;
        return trx->kind == HANDLE_LOCAL ? trx : NULL;
    }
    struct trx_shard *shard = shard_of(p, handle->trx_id);
    pthread_mutex_lock(&shard->lock);
    struct trx *trx = find(shard, handle->trx_id);
    pthread_mutex_unlock(&shard->lock);
    return trx;
}

void meta_undefined(wsrep_trx_meta_t *meta) {
    if (meta) {
        memset(meta, 0, sizeof *meta);
        meta->gtid.seqno = WSREP_SEQNO_UNDEFINED;
        meta->depends_on = WSREP_SEQNO_UNDEFINED;
        meta->stid.trx = UINT64_MAX;
        meta->stid.conn = UINT64_MAX;
    }
}

void trx_meta(struct provider *p, const struct trx *trx, wsrep_trx_meta_t *meta) {
    if (meta) {
        provider_group(p, &meta->gtid.uuid);
        meta->gtid.seqno = trx->seqno;
        meta->stid.node = session_id(&p->session);
        meta->stid.trx = trx->id;
        meta->stid.conn = trx->connection_id;
        meta->depends_on = trx->depends_on;
    }
}

static struct trx *attach(struct provider *p, wsrep_ws_handle_t *handle) {
    if (!handle->opaque) {
        handle->opaque = trx_new(p, handle->trx_id, true);
    }
    struct trx *trx = handle->opaque;
    return trx && trx->kind == HANDLE_LOCAL ? trx : NULL;
}

wsrep_status_t provider_append_key(wsrep_t *w, wsrep_ws_handle_t *handle, const wsrep_key_t *keys, size_t count, wsrep_key_type_t type,
                                   wsrep_bool_t copy) {
    (void)copy;
    struct trx *trx = attach(provider_of(w), handle);
    if (!trx) {
        return WSREP_NODE_FAIL;
    }
    if (count > 0 && keys[0].key_parts_num == WS_KEY_PARTS_MAX) { // of a row; the server adds other keys while it commits
        binlog_cache_follow_rollbacks();
    }
    for (size_t i = 0; i < count; i++) {
        if (!(trx->has_mixed_keys ? mixed_append_key : ws_append_key)(&trx->ws, keys[i].key_parts, keys[i].key_parts_num, type)) {
            return WSREP_NODE_FAIL;
        }
    }
    return WSREP_OK;
}

wsrep_status_t provider_append_data(wsrep_t *w, wsrep_ws_handle_t *handle, const wsrep_buf_t *data, size_t count, wsrep_data_type_t type,
                                    wsrep_bool_t copy) {
    (void)copy;
    struct provider *p = provider_of(w);
    struct trx *trx = attach(p, handle);
    if (!trx) {
        return WSREP_NODE_FAIL;
    }
    for (size_t i = 0; i < count; i++) {
        bool ok = true;
        switch (type) {
        case WSREP_DATA_ORDERED: ok = ws_append_data(&trx->ws, &p->spills, data[i].ptr, data[i].len); break;
        case WSREP_DATA_UNORDERED: break; // nobody takes it: no server gives a call-back for it
        case WSREP_DATA_ANNOTATION: ok = ws_append_annotation(&trx->ws, data[i].ptr, data[i].len); break;
        }
        if (!ok) {
            return WSREP_NODE_FAIL;
        }
    }
    return WSREP_OK;
}

void trx_verdict(struct provider *p, struct trx *trx, int64_t seqno, int64_t depends_on, bool conflict) {
    // Tickets are given here, in the order of the verdicts.
    pthread_mutex_lock(&trx->lock);
    trx->seqno = seqno;
    trx->depends_on = depends_on;
    trx->order = p->feed.orders;
    trx->state = conflict ? TRX_FAILED : TRX_CERTIFIED;
    trx->refused = conflict;
    pthread_mutex_unlock(&trx->lock);
    if (trx->ticketed) {
        pthread_mutex_lock(&p->ticket_lock);
        trx->ticket = p->tickets_given++;
        pthread_mutex_unlock(&p->ticket_lock);
    }
}

// Under trx.lock: whether the transaction commits by itself, whatever write set `bf_seqno` needs of it.
static bool is_safe_from(struct provider *p, const struct trx *trx, int64_t bf_seqno) {
    if (trx->seqno < 0 || !(trx->flags & WSREP_FLAG_TRX_END)) {
        return false; // a fragment commits for itself: its transaction goes on afterwards, with its locks
    }
    if (trx->state != TRX_CERTIFIED && trx->seqno <= monitor_reached(&p->apply)) {
        return false; // it is over, and only its release is missing
    }
    if (trx->state == TRX_COMMITTING || trx->state == TRX_ORDERED_COMMIT) {
        return true;
    }
    return bf_seqno >= 0 ? trx->seqno < bf_seqno : trx->state == TRX_MUST_REPLAY || trx->state == TRX_REPLAYING;
}

// Under trx.lock: whether the transaction has yet to learn that it is a victim.
static bool needs_mark(const struct trx *trx) {
    const bool fragment_commits = !(trx->flags & WSREP_FLAG_TRX_END) && (trx->state == TRX_COMMITTING || trx->state == TRX_ORDERED_COMMIT);
    const bool goes_on = trx->state == TRX_EXECUTING || trx->state == TRX_REPLICATING || trx->state == TRX_CERTIFIED || fragment_commits;
    return goes_on && !trx->must_abort;
}

// The server names its victim by number alone, and the applier of another node's streaming transaction has the number that its origin gave
// it. So the victim may be another one than the transaction found here. The server does not ask twice, and a refused abort leaves DDL
// waiting for ever. So the answer is OK also where the transaction found here is a victim already, or has failed.
wsrep_status_t provider_abort_certification(wsrep_t *w, wsrep_seqno_t bf_seqno, wsrep_trx_id_t victim, wsrep_seqno_t *victim_seqno) {
    struct provider *p = provider_of(w);
    *victim_seqno = WSREP_SEQNO_UNDEFINED;
    struct trx_shard *shard = shard_of(p, victim);
    pthread_mutex_lock(&shard->lock);
    struct trx *trx = find(shard, victim);
    if (!trx) {
        pthread_mutex_unlock(&shard->lock);
        conflict_tell_reader(p, victim, bf_seqno);
        return WSREP_OK;
    }
    pthread_mutex_lock(&trx->lock);
    *victim_seqno = trx->seqno;
    const bool ok = !is_safe_from(p, trx, bf_seqno);
    const bool marks = ok && needs_mark(trx);
    if (marks) {
        trx->must_abort = true;
        trx->aborted_by = bf_seqno;
        // Under its lock: a verdict that fails it meanwhile lets it pass in turn, and there nobody interrupts it for this.
        monitor_interrupt(&p->commit, &trx->commit_waiter);
    }
    pthread_mutex_unlock(&trx->lock);
    if (marks) {
        call_kick(&trx->call);
    }
    pthread_mutex_unlock(&shard->lock);
    debug_sync(&p->debug_sync, DEBUG_SYNC_ABORT_TRX_END);
    return ok ? WSREP_OK : WSREP_NOT_ALLOWED;
}
