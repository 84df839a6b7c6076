// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

// Transactions by the server's number. The client's own thread owns its transaction; others (brute force, rollback)
// find it by number and touch
// it only under its shard's lock, which keeps it alive, and its own.
#include "trx.h"

#include "base/provider.h"
#include "feed.h"
#include "mariadb/parent_writes.h"
#include "session/identity.h"
#include "write_set/mixed.h"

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

static struct trx_shard *shard_of(struct provider *p, uint64_t id) { return &p->trxs->shards[id % TRX_SHARDS]; }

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
    trx->wakes_once = false;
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
    atomic_store_explicit(&trx->table_bits, 0, memory_order_relaxed);
    trx->previous_seqno = WSREP_SEQNO_UNDEFINED;
    trx->seen_at_most = INT64_MAX;
    trx->time_zone = (struct row_time_zone){0};
    trx->drew_keys_after = INT64_MAX;
    trx->has_counter_key = false;
    trx->is_unshielded = false;
    trx->has_missed_foreign_key = false;
    trx->lacks_gap_locks_since = INT64_MAX;
    trx->has_unchecked_rows = false;
    trx->has_unprotected_fragment = false;
    trx->fills_in_bulk = false;
    trx->fragment_query_id = 0;
    trx->locker = NULL;
    trx->fence = WSREP_SEQNO_UNDEFINED;
    trx->has_mixed_keys = p->mixed->is_on;
    trx->listed = listed;
    trx_begin_again(trx);
    if (listed) {
        struct trx **bucket = bucket_of(shard, id);
        trx->next = *bucket;
        *bucket = trx;
        atomic_fetch_add_explicit(&p->trxs->count, 1, memory_order_relaxed);
    }
    pthread_mutex_unlock(&shard->lock);
    return trx;
}

bool trx_misses_foreign_key(struct trx *trx) {
    const struct bytes names = {trx->ws.names.at, trx->ws.names.length};
    trx->has_missed_foreign_key |= parent_writes_precede_new_key(names, &trx->known_additions);
    return trx->has_missed_foreign_key;
}

bool trx_must_abort(struct trx *trx) {
    pthread_mutex_lock(&trx->lock);
    const bool aborted = trx->must_abort;
    pthread_mutex_unlock(&trx->lock);
    return aborted;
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
        atomic_fetch_sub_explicit(&p->trxs->count, 1, memory_order_relaxed);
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

struct trx *trx_pin(struct provider *p, uint64_t id) {
    struct trx_shard *shard = shard_of(p, id);
    pthread_mutex_lock(&shard->lock);
    struct trx *trx = find(shard, id);
    if (!trx) {
        pthread_mutex_unlock(&shard->lock);
    }
    return trx;
}

void trx_unpin(struct provider *p, const struct trx *trx) { pthread_mutex_unlock(&shard_of(p, trx->id)->lock); }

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
        meta->stid.node = session_id(p->session);
        meta->stid.trx = trx->id;
        meta->stid.conn = trx->connection_id;
        meta->depends_on = trx->depends_on;
    }
}

void trx_each(struct provider *p, void (*visit)(struct trx *trx, void *argument), void *argument) {
    for (int i = 0; i < TRX_SHARDS; i++) {
        struct trx_shard *shard = &p->trxs->shards[i];
        pthread_mutex_lock(&shard->lock);
        for (int j = 0; j < TRX_BUCKETS; j++) {
            for (struct trx *trx = shard->buckets[j]; trx; trx = trx->next) {
                pthread_mutex_lock(&trx->lock);
                visit(trx, argument);
                pthread_mutex_unlock(&trx->lock);
            }
        }
        pthread_mutex_unlock(&shard->lock);
    }
}

void trx_verdict(struct provider *p, struct trx *trx, int64_t seqno, int64_t depends_on, bool conflict) {
    // Tickets are given here, in the order of the verdicts.
    pthread_mutex_lock(&trx->lock);
    trx->seqno = seqno;
    trx->depends_on = depends_on;
    trx->order = p->feed->orders;
    trx->state = conflict ? TRX_FAILED : TRX_CERTIFIED;
    trx->refused = conflict;
    pthread_mutex_unlock(&trx->lock);
    if (trx->ticketed) {
        pthread_mutex_lock(&p->ticket_lock);
        trx->ticket = p->tickets_given++;
        pthread_mutex_unlock(&p->ticket_lock);
    }
}
