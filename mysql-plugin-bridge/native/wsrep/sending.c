// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

#include "sending.h"

#include "base/frames.h"
#include "base/park.h"
#include "base/provider.h"
#include "base/thread_meter.h"
#include "client/named_locks.h"
#include "ddl_waits.h"
#include "full_disks.h"
#include "guard/guard.h"
#include "guard/unchecked_rows.h"
#include "keys/catalog.h"
#include "keys/generated_keys.h"
#include "locked_commit.h"
#include "mariadb/commit_settings.h"
#include "mariadb/lacking_keys.h"
#include "mariadb/mixed_mariadb.h"
#include "mariadb/session_author.h"
#include "order/feed.h"
#include "order/passing.h"
#include "order/progress.h"
#include "order/shield.h"
#include "order/trx.h"
#include "session/calls.h"
#include "session/gather.h"
#include "session/session.h"
#include "session/status.h"
#include "unknown_outcome.h"
#include "write_set/binlog.h"
#include "write_set/mixed.h"
#include "write_set/spill.h"
#include "write_set/statement_texts.h"
#include "write_set/unchecked_writes.h"
#include "write_set/write_set.h"

#include <stdlib.h>
#include <string.h>

enum { CERTIFY_HEAD = FRAME_HEADER_LENGTH + 8 + WS_HEADER_LENGTH, FRAGMENT_HEAD = FRAME_HEADER_LENGTH + 8, SECTIONS = 5 };

static void count_sent(struct provider *p, const struct write_set *ws) {
    struct counters *c = p->counters;
    atomic_fetch_add_explicit(&c->replicated, 1, memory_order_relaxed);
    atomic_fetch_add_explicit(&c->replicated_bytes, (int64_t)ws_sections_length(ws) + WS_HEADER_LENGTH, memory_order_relaxed);
    atomic_fetch_add_explicit(&c->repl_keys, ws->key_count, memory_order_relaxed);
    atomic_fetch_add_explicit(&c->repl_keys_bytes, (int64_t)(ws->probes.length + ws->keys.length + ws->names.length), memory_order_relaxed);
    atomic_fetch_add_explicit(&c->repl_data_bytes, (int64_t)ws->data.length, memory_order_relaxed);
    atomic_fetch_add_explicit(&c->repl_other_bytes, (int64_t)ws->annotation.length + WS_HEADER_LENGTH, memory_order_relaxed);
}

static int add_section(struct iovec *iov, int count, uint8_t *at, size_t length) {
    if (length) {
        iov[count++] = (struct iovec){.iov_base = at, .iov_len = length};
    }
    return count;
}

static int sections_iov(const struct write_set *ws, struct iovec *iov) {
    int count = add_section(iov, 0, ws->probes.at, ws->probes.length);
    count = add_section(iov, count, ws->keys.at, ws->keys.length);
    count = add_section(iov, count, ws->names.at, ws->names.length);
    count = add_section(iov, count, ws->data.at, ws->data.length);
    return add_section(iov, count, ws->annotation.at, ws->annotation.length);
}

// `bytes` of the sections from `offset` on, as pieces of them.
static int cut_sections(const struct iovec *sections, int section_count, uint64_t offset, uint64_t bytes, struct iovec *iov) {
    int count = 0;
    for (int i = 0; i < section_count && bytes; i++) {
        if (offset >= sections[i].iov_len) {
            offset -= sections[i].iov_len;
            continue;
        }
        const uint64_t here = sections[i].iov_len - offset < bytes ? sections[i].iov_len - offset : bytes;
        iov[count++] = (struct iovec){.iov_base = (char *)sections[i].iov_base + offset, .iov_len = here};
        bytes -= here;
        offset = 0;
    }
    return count;
}

// Waits until fewer fragments are unanswered than may be. OK, or what ended the wait.
enum window_result { WINDOW_OPEN, WINDOW_ANSWERED, WINDOW_ABORTED, WINDOW_LOST };

static enum window_result await_window(struct provider *p, struct trx *trx, uint32_t sent, uint64_t epoch) {
    struct call *call = &trx->call;
    for (;;) {
        uint32_t state = atomic_load(&call->state);
        if (state == CALL_DONE) {
            return WINDOW_ANSWERED;
        }
        if (state == CALL_KICKED) {
            atomic_compare_exchange_strong(&call->state, &state, CALL_PENDING);
        }
        if (trx_must_abort(trx)) {
            return WINDOW_ABORTED;
        }
        pthread_mutex_lock(&p->feed->lock);
        const bool lost = p->feed->epoch != epoch;
        pthread_mutex_unlock(&p->feed->lock);
        if (lost || !atomic_load(&p->primary) || atomic_load(&p->session->fd) < 0) {
            return WINDOW_LOST;
        }
        if (sent - atomic_load(&call->fragments_done) < FRAME_FRAGMENTS_OPEN_MAX) {
            return WINDOW_OPEN;
        }
        park(&call->state, CALL_PENDING, PARK_FOREVER);
    }
}

static void send_empty(struct provider *p, uint16_t type, uint64_t id) {
    uint8_t frame[FRAME_HEADER_LENGTH];
    frame_header(frame, sizeof frame, type, id);
    struct iovec iov = {.iov_base = frame, .iov_len = sizeof frame};
    session_send(p, &iov, 1, NULL);
}

// Sends the sections ahead of the header, a window at a time.
static enum window_result send_fragments(struct provider *p, struct trx *trx, uint64_t length, uint32_t *number) {
    struct iovec sections[SECTIONS];
    const int section_count = sections_iov(&trx->ws, sections);
    pthread_mutex_lock(&p->feed->lock);
    const uint64_t epoch = p->feed->epoch;
    pthread_mutex_unlock(&p->feed->lock);
    *number = 0;
    for (uint64_t offset = 0; offset < length;) {
        const enum window_result window = await_window(p, trx, *number, epoch);
        if (window != WINDOW_OPEN) {
            return window;
        }
        const uint64_t bytes = length - offset < FRAME_PART_LENGTH_MAX ? length - offset : FRAME_PART_LENGTH_MAX;
        uint8_t head[FRAGMENT_HEAD];
        frame_header(head, (uint32_t)(sizeof head + bytes), FRAME_WS_FRAGMENT, trx->call.id);
        put_u32(head + FRAME_HEADER_LENGTH, *number);
        put_u32(head + FRAME_HEADER_LENGTH + 4, 0);
        struct iovec iov[1 + SECTIONS] = {{.iov_base = head, .iov_len = sizeof head}};
        const int count = 1 + cut_sections(sections, section_count, offset, bytes, iov + 1);
        if (session_send(p, iov, count, NULL) != SEND_OK) {
            return WINDOW_LOST;
        }
        offset += bytes;
        ++*number;
        debug_sync(&p->debug_sync, DEBUG_SYNC_AFTER_PIECE_SENT);
    }
    return WINDOW_OPEN;
}

// Only whole transactions are held back: the rollback of a fragment is posted, and would overtake it. A lone writer is never held.
static bool may_be_gathered(struct provider *p, uint32_t flags, uint32_t fragments) {
    const uint32_t whole = WSREP_FLAG_TRX_START | WSREP_FLAG_TRX_END;
    return p->options.gathers && fragments == 0 && (flags & (whole | WSREP_FLAG_ISOLATION)) == whole &&
           atomic_load_explicit(&p->trxs->count, memory_order_relaxed) > 1;
}

// A replay would repeat the earlier fragments, whose tables are forgotten, and would find rows that the other nodes have not found.
// A failure would stop a replica. Its transaction is replayed instead, which the source's order makes safe.
static bool fails_for_unchecked_rows(const struct trx *trx) {
    return trx->has_unprotected_fragment ? unchecked_writes_latest() > trx->lacks_gap_locks_since
                                         : unchecked_rows_may_be_missed(&trx->ws, trx->lacks_gap_locks_since) && !guard_runs_replica();
}

static bool fails_for_foreign_key(struct trx *trx, uint32_t flags) {
    return !(flags & (WSREP_FLAG_ROLLBACK | WSREP_FLAG_ISOLATION)) && (trx_misses_foreign_key(trx) || fails_for_unchecked_rows(trx));
}

// A server's gtid_slave_pos is the source's GTID that an applier has begun last, not the one that has committed last.
static bool must_be_applied_alone(const struct write_set *ws) {
    return server_has_cluster_gtids() && binlog_has_mariadb_gtid((struct bytes){ws->data.at, ws->data.length});
}

static bool has_servers_keys(uint32_t flags) { return !has_plugin() && !(flags & WSREP_FLAG_ISOLATION); }

// DDL has ended since the keys of its rows were made. The foreign keys may have been read while that DDL was changing them.
static bool has_outdated_keys(const struct trx *trx, uint32_t flags) {
    return has_servers_keys(flags) && trx->described_as_of != catalog_changes();
}

static enum send_result send_certify(struct provider *p, struct trx *trx, uint32_t flags, uint32_t fragments) {
    uint8_t head[CERTIFY_HEAD];
    struct iovec iov[1 + SECTIONS] = {{.iov_base = head, .iov_len = sizeof head}};
    int count = 1;
    uint64_t length = sizeof head;
    if (!fragments) {
        count += sections_iov(&trx->ws, iov + 1);
        length += ws_sections_length(&trx->ws);
    }
    const uint32_t alone = must_be_applied_alone(&trx->ws) ? WSREP_FLAG_PA_UNSAFE : 0;
    int64_t last_seen = passing_last_seen(p->passing, (struct bytes){trx->ws.names.at, trx->ws.names.length}, monitor_reached(&p->apply));
    if (fails_for_foreign_key(trx, flags)) {
        return SEND_DOWN; // the DDL or the write has ended since certify_send asked, so certification would take it as seen
    }
    if (last_seen > trx->described_after && has_outdated_keys(trx, flags)) {
        last_seen = trx->described_after; // so it conflicts with that DDL, if they have a table in common
    }
    if (trx->has_counter_key && last_seen > trx->drew_keys_after && generated_keys_last_applied() > trx->drew_keys_after) {
        last_seen = trx->drew_keys_after; // no lock has kept an applier from writing the same generated key since
    }
    if (last_seen > trx->seen_at_most) {
        last_seen = trx->seen_at_most;
    }
    if (last_seen < trx->previous_seqno) {
        last_seen = trx->previous_seqno;
    }
    const bool is_shielded = !trx->is_unshielded && shield_holds(p->shield, last_seen);
    const uint32_t scheme = trx->has_mixed_keys ? WS_FLAG_MIXED_KEYS : has_plugin() ? WS_FLAG_PLUGIN_KEYS : 0;
    const struct ws_header header = {.flags = flags | alone | scheme | (is_shielded ? 0 : WS_FLAG_UNSHIELDED),
                                     .trx_id = trx->id,
                                     .connection_id = trx->connection_id,
                                     .last_seen = last_seen,
                                     .previous_seqno = trx->previous_seqno > trx->fence ? trx->previous_seqno : trx->fence,
                                     .fragment_count = fragments};
    frame_header(head, (uint32_t)length, FRAME_CERTIFY, trx->call.id);
    put_u64(head + FRAME_HEADER_LENGTH, (uint64_t)progress_released(p, p->session->takes_ddl));
    ws_write_header(&trx->ws, &header, head + FRAME_HEADER_LENGTH + 8);
    return (may_be_gathered(p, flags, fragments) ? gather_send : session_send)(p, iov, count, &trx->call);
}

// Nobody waits for it any more: if it is ordered after all, the appliers get it. False: its verdict is here.
static bool abandon(struct provider *p, struct trx *trx, uint32_t flags) {
    struct orphan *orphan = calloc(1, sizeof *orphan);
    if (!orphan) {
        return false;
    }
    orphan->ws = trx->ws;
    orphan->flags = flags;
    orphan->trx_id = trx->id;
    orphan->connection_id = trx->connection_id;
    shield_doubt(p->shield, calls_latest(p->calls));
    if (!calls_abandon(p->calls, &trx->call, orphan)) {
        free(orphan);
        return false;
    }
    trx->ws = (struct write_set){0};
    return true;
}

// How long a write set that was sent waits without a primary component. Not at all a fragment: its transaction fails, whatever it became.
// A statement in total order isolation waits for ever where its connection cannot be ended: the server would have its client repeat it.
static int64_t patience(const struct provider *p, uint32_t flags) {
    if (!(flags & (WSREP_FLAG_TRX_END | WSREP_FLAG_ISOLATION))) {
        return 0;
    }
    const bool bounded = p->options.fate_timeout && (!(flags & WSREP_FLAG_ISOLATION) || client_can_end());
    return bounded ? p->options.fate_timeout : PARK_FOREVER;
}

// Its verdict comes; or the node has left, or been without a primary component for too long.
static bool await_fate(struct provider *p, struct trx *trx, uint32_t flags) {
    struct call *call = &trx->call;
    int64_t deadline = PARK_FOREVER;
    bool revoked = false;
    bool look = true; // whoever made it a victim before the call was registered had nobody to wake
    for (;;) {
        uint32_t state = atomic_load_explicit(&call->state, memory_order_acquire);
        if (state == CALL_DONE) {
            return true;
        }
        if (state == CALL_KICKED) {
            atomic_compare_exchange_strong(&call->state, &state, CALL_PENDING);
            look = true;
            continue;
        }
        if (look && !revoked && trx_must_abort(trx)) {
            // It may wait for flow control, which waits for the appliers, which wait for its locks.
            revoked = true;
            send_empty(p, FRAME_REVOKE, call->id);
        }
        look = false;
        if (atomic_load(&p->primary)) {
            deadline = PARK_FOREVER;
        } else {
            const int64_t now = now_ns();
            const int64_t limit = deadline == PARK_FOREVER ? patience(p, flags) : PARK_FOREVER;
            deadline = limit == PARK_FOREVER ? deadline : now + limit;
            // A victim's locks stop the appliers, so it does not wait; nor does anybody when the node leaves.
            const bool give_up = now >= deadline || atomic_load(&p->closing) || atomic_load(&p->inconsistent) || trx_must_abort(trx);
            if (give_up && abandon(p, trx, flags)) {
                return false;
            }
        }
        park(&call->state, CALL_PENDING, deadline);
    }
}

static wsrep_status_t send_once(struct provider *p, struct trx *trx, uint32_t flags, bool *again) {
    if (!calls_register(p->calls, &trx->call)) {
        provider_log(p, WSREP_LOG_ERROR, "More write sets are waiting for their verdict than the provider can count (65,536)");
        return WSREP_CONN_FAIL;
    }
    const uint64_t length = ws_sections_length(&trx->ws);
    uint32_t fragments = 0;
    enum window_result window = WINDOW_OPEN;
    if (length > WS_INLINE_MAX) {
        window = send_fragments(p, trx, length, &fragments);
    }
    if (window == WINDOW_OPEN && send_certify(p, trx, flags, fragments) != SEND_DOWN) {
        debug_sync(&p->debug_sync, DEBUG_SYNC_AFTER_PIECE_SENT);
        return WSREP_OK; // also when the connection broke: the sidecar may have it
    }
    // Never sent whole: it was not and will not be ordered.
    if (!calls_withdraw(p->calls, &trx->call)) {
        call_await(p, &trx->call, PARK_FOREVER);
        return WSREP_OK;
    }
    if (fragments) {
        send_empty(p, FRAME_WITHDRAW, trx->call.id);
    }
    *again = window != WINDOW_ABORTED;
    return window == WINDOW_ABORTED ? WSREP_TRX_FAIL : WSREP_CONN_FAIL;
}

// False: memory ran out.
static bool add_keys_of_rows(struct provider *p, struct trx *trx, uint32_t *flags) {
    trx->described_after = monitor_reached(&p->apply);
    trx->described_as_of = catalog_changes();
    return lacking_keys_add(p, &trx->ws, trx->locker ? &trx->locker->locks : NULL, flags, &trx->has_counter_key);
}

// False: memory ran out.
static bool add_lacking_keys(struct provider *p, struct trx *trx, uint32_t *flags) {
    if (!add_keys_of_rows(p, trx, flags)) {
        return false;
    }
    if (!guard_protects_unchecked_rows()) {
        return true;
    }
    if (*flags & WSREP_FLAG_TRX_END) {
        trx->is_unshielded |= trx->has_unprotected_fragment; // it cannot be replayed if it is overtaken, so it must fail then
    } else if (trx->lacks_gap_locks_since < INT64_MAX) {
        trx->has_unprotected_fragment |= unchecked_rows_matter_to(&trx->ws);
    }
    if (*flags & WSREP_FLAG_IMPLICIT_DEPS) {
        trx->has_unchecked_rows = true;
        unchecked_rows_note_own(&trx->ws, &trx->lacks_gap_locks_since);
    }
    return true;
}

static wsrep_status_t lacks_memory(struct provider *p, const struct trx *trx) {
    provider_log(p, WSREP_LOG_ERROR, "No memory for a write set of %zu bytes", trx->ws.data.length);
    return WSREP_NODE_FAIL;
}

// What a holder of named locks commits must not come after the work of the next holder.
static bool keeps_named_locks(struct trx *trx, uint32_t flags) {
    const bool commits = flags & (WSREP_FLAG_TRX_END | WSREP_FLAG_ISOLATION) && !(flags & WSREP_FLAG_ROLLBACK);
    trx->fence = WSREP_SEQNO_UNDEFINED;
    return !commits || !client_provider || named_locks_fence(client_session(), &trx->fence);
}

wsrep_status_t certify_send(struct provider *p, struct trx *trx, uint32_t flags) {
    trx->os_thread = os_thread_id();
    trx->sent_bytes = trx->ws.data.length;
    session_author_annotate(&trx->ws);
    const uint64_t counted = ws_counted_length(&trx->ws);
    if (counted > (uint64_t)atomic_load_explicit(&p->options.max_ws_size, memory_order_relaxed) ||
        ws_sections_length(&trx->ws) > INT32_MAX) {
        provider_log(p, WSREP_LOG_INFO, "Write set of %llu bytes exceeds repl.max_ws_size", (unsigned long long)counted);
        return WSREP_SIZE_EXCEEDED;
    }
    const uint32_t servers_flags = flags;
    const bool lacks_keys = has_servers_keys(flags);
    const bool is_mapped = spill_map(p->spills, &trx->ws.data);
    if (is_mapped && !(flags & WSREP_FLAG_ISOLATION)) {
        guard_cut_local_rows(&trx->ws);
    }
    if (!is_mapped || (lacks_keys && !add_lacking_keys(p, trx, &flags))) {
        return lacks_memory(p, trx);
    }
    if (p->mixed->is_on && !has_plugin() && !mixed_admit(p, &trx->ws, flags)) {
        return WSREP_SIZE_EXCEEDED; // the server takes that for final, and leaves the client the reason
    }
    if (!(flags & (WSREP_FLAG_ISOLATION | WSREP_FLAG_ROLLBACK)) && !guard_admits_rows(&trx->ws, &trx->time_zone, servers_flags)) {
        return WSREP_SIZE_EXCEEDED;
    }
    if (!has_plugin() && !(flags & WSREP_FLAG_ISOLATION)) {
        spill_shorten(&trx->ws.data, statement_texts_cut(trx->ws.data.at, trx->ws.data.length));
    }
    if (!full_disks_admit(&trx->ws, flags)) {
        return WSREP_SIZE_EXCEEDED;
    }
    struct lock_attempts attempts;
    if (!locked_commit_begin(trx, &attempts)) {
        return lacks_memory(p, trx);
    }
    trx->call.frame = NULL;
    trx->call.trx = trx;
    wsrep_status_t status;
    bool again;
    do {
        again = false;
        status = ddl_hold_back(p, trx, flags);
        if (status != WSREP_OK) {
            return status;
        }
        if (has_outdated_keys(trx, flags) && !add_keys_of_rows(p, trx, &flags)) {
            return lacks_memory(p, trx);
        }
        if (fails_for_foreign_key(trx, flags)) {
            return WSREP_TRX_FAIL; // only after the wait for the DDL, so that a retry can succeed
        }
        if (!atomic_load(&p->primary) || !session_await(p)) {
            return atomic_load(&p->inconsistent) ? WSREP_NODE_FAIL : WSREP_CONN_FAIL;
        }
        status = keeps_named_locks(trx, flags) ? locked_commit_prepare(p, trx, &attempts) : WSREP_TRX_FAIL;
        status = status == WSREP_OK ? send_once(p, trx, flags, &again) : status;
        if (status == WSREP_OK) {
            if (!await_fate(p, trx, flags)) {
                return client_outcome_unknown(p, trx, flags);
            }
            // A call is lost with a sidecar that was replaced: the next one gets it.
            again = (trx->call.lost || trx->call.is_outdated) && !trx_must_abort(trx);
            if (trx->call.is_outdated) {
                attempts.count++;
                p->counters->resends++;
            }
        }
    } while (again);
    if (status != WSREP_OK) {
        return status;
    }
    const wsrep_status_t result = (wsrep_status_t)trx->call.status;
    if (result == WSREP_WARNING) {
        return client_outcome_unknown(p, trx, flags);
    }
    if (result == WSREP_OK) {
        locked_commit_end(trx);
        count_sent(p, &trx->ws);
    }
    return result == WSREP_CONN_FAIL && trx_must_abort(trx) ? WSREP_TRX_FAIL : result;
}
