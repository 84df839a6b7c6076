// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

#include "applier.h"

#include "applier_commit.h"
#include "base/park.h"
#include "base/provider.h"
#include "batch_turn.h"
#include "created_check.h"
#include "ddl_check.h"
#include "ddl_notes.h"
#include "ddl_waits.h"
#include "guard/guard.h"
#include "guard/unchecked_rows.h"
#include "key_handlers.h"
#include "log_once.h"
#include "long_ddl.h"
#include "mariadb/batch_proof.h"
#include "mariadb/saved_state.h"
#include "missing_rows.h"
#include "order/event.h"
#include "order/feed.h"
#include "order/hold.h"
#include "order/progress.h"
#include "order/trx.h"
#include "order/votes.h"
#include "retry.h"
#include "session/status.h"
#include "watch.h"
#include "write_set/unchecked_writes.h"

#include <stdlib.h>

// From this size on the log says how long a write set took: whoever waits for it wants to know.
#define LARGE_WRITE_SET (16u << 20)

// What a server is given to pass the order without effect (a "dummy").
static uint32_t dummy_flags(uint32_t flags) {
    if (flags & WSREP_FLAG_ISOLATION) {
        return WSREP_FLAG_ROLLBACK | WSREP_FLAG_TRX_START;
    }
    return flags | WSREP_FLAG_ROLLBACK;
}

// At the end of a transaction in fragments a server takes each of these out of its table, with the blobs in it.
static bool ends_fragments(uint32_t flags) {
    return (flags & (WSREP_FLAG_TRX_START | WSREP_FLAG_TRX_END)) == WSREP_FLAG_TRX_END;
}

static void say_how_long(struct provider *p, const struct event *event, int64_t took_ns) {
    if (event->data_length >= LARGE_WRITE_SET) {
        provider_log(p, WSREP_LOG_INFO, "Write set %lld of %zu MiB was applied in %lld ms", (long long)event->seqno,
                     (size_t)event->data_length >> 20, (long long)(took_ns / MS));
    } else if (ends_fragments(event->flags) && took_ns >= 1000 * MS) {
        provider_log(p, WSREP_LOG_INFO, "Write set %lld, the end of a transaction in fragments, was applied in %lld ms",
                     (long long)event->seqno, (long long)(took_ns / MS));
    }
}

// Of the thread's latest write set. Not on its stack: a server that ends its applier in the midst of something asks for the order once more
// after recv().
static _Thread_local struct remote remote;

static _Thread_local struct applier applier;

struct applier *applier_of_thread(void) { return &applier; }

// An applier waits for a hold before it takes any lock. Meanwhile it applies what clients have handed over, or the server might never
// reach the hold's seqno.
static void await_hold(struct provider *p, int64_t seqno, void *recv_ctx) {
    for (int64_t limit; seqno > (limit = hold_limit(p->hold));) {
        applier_await(p, limit, recv_ctx);
        hold_await_change(p->hold, limit, PARK_FOREVER);
    }
}

// A batch commits once for all members, so the time of a commit does not count where there are batches.
static void count_work(struct provider *p, int64_t began) {
    const int64_t ended = now_ns();
    if (!remote.arrived_at) {
        applier.worked_ns += ended - began;
    } else {
        const int64_t applied_at = remote.applied_at ? remote.applied_at : remote.arrived_at;
        applier.worked_ns += applied_at - began + (batches_are_on(p) ? 0 : ended - remote.entered_at);
    }
}

static bool call_server(struct provider *p, const struct event *event, uint32_t flags, bool is_repeated, void *recv_ctx) {
    remote = (struct remote){.kind = HANDLE_REMOTE, .seqno = event_first_seqno(event), .event = event};
    const wsrep_ws_handle_t handle = {.trx_id = event->stid.trx, .opaque = &remote};
    wsrep_trx_meta_t meta = {.stid = event->stid, .depends_on = event->depends_on};
    provider_group(p, &meta.gtid.uuid);
    meta.gtid.seqno = event->seqno;
    wsrep_buf_t data = {.ptr = event->data_length ? event->data : NULL, .len = event->data_length};
    struct text adapted = {0};
    if (guard_begin_applying((struct bytes){data.ptr, data.len}, flags, is_repeated, &adapted)) {
        data = (wsrep_buf_t){adapted.at, adapted.length};
    }
    atomic_store_explicit(&applier.seqno, remote.seqno, memory_order_relaxed);
    remote.began_at = now_ns();
    wsrep_bool_t is_to_exit = false;
    applier_commit_follow(p, &applier, &remote);
    key_handlers_follow_applier(remote.seqno);
    const wsrep_cb_status_t result = p->args.apply_cb(recv_ctx, &handle, flags, &data, &meta, &is_to_exit);
    key_handlers_follow_applier(0);
    applier_commit_follow(p, &applier, NULL);
    guard_end_applying(flags);
    text_free(&adapted);
    // The server decides that anew with each commit, and after a write set without one repeats its last answer.
    const bool has_commit = event->certified && remote.outcome != BATCH_ROLLED_BACK && !retry_is_put_off();
    missing_rows_judge(p, event, has_commit && result == WSREP_CB_SUCCESS && !remote.gives_way);
    applier.exits_asked += is_to_exit && (!applier.exits_asked || has_commit);
    atomic_store_explicit(&applier.seqno, WSREP_SEQNO_UNDEFINED, memory_order_relaxed);
    if (!remote.gives_way) {
        count_work(p, remote.began_at);
    }
    remote.event = NULL;
    return result == WSREP_CB_SUCCESS;
}

// The server lacks an earlier write set, and stops. Its data stays as it was there.
static bool follows_a_hole(struct provider *p, const struct event *event) { return atomic_load(&p->lost) < event->seqno; }

// A batch that is put off gets no other try: its members come one by one.
static bool hand_to_server(struct provider *p, const struct event *event, uint32_t flags, void *recv_ctx) {
    if (appliers_work_alone()) {
        applier_await(p, event_first_seqno(event) - 1, recv_ctx);
    }
    struct retry retry = {.p = p, .event = event};
    retry_prepare(&retry, flags);
    bool is_done;
    for (;;) {
        retry_follow(&retry);
        is_done = call_server(p, event, flags, retry.is_of_node, recv_ctx);
        retry_follow(NULL);
        const bool is_put_off = retry_is_put_off();
        if (is_put_off ? event->members > 0 : !(is_done && remote.gives_way)) {
            break;
        }
        applier_await(p, event_first_seqno(event) - 1, recv_ctx);
        if (is_put_off && follows_a_hole(p, event)) {
            remote.commit_left = false; // it may be that of a write set that was applied meanwhile
            retry_end(&retry, false);
            return true;
        }
        retry_pause(&retry);
    }
    retry_end(&retry, is_done && !atomic_load(&p->inconsistent)); // MariaDB also returns success for a failure that it has reported
    return is_done;
}

static bool is_whole_transaction(uint32_t flags) {
    const uint32_t whole = WSREP_FLAG_TRX_START | WSREP_FLAG_TRX_END;
    return (flags & (whole | WSREP_FLAG_ISOLATION | WSREP_FLAG_ROLLBACK)) == whole;
}

// The plugin rolls back a write set that fails. That counts only if the server has all earlier ones.
static bool hand_to_plugin(struct provider *p, const struct event *event, uint32_t flags, void *recv_ctx) {
    if (hand_to_server(p, event, flags, recv_ctx)) {
        return true;
    }
    if (is_whole_transaction(flags)) {
        applier_await(p, event->seqno - 1, recv_ctx);
        if (follows_a_hole(p, event)) {
            return true;
        }
    }
    provider_lose(p, event->seqno); // a released seqno would count as applied
    return false;
}

// A commit that logs nothing is rolled back by a recovery if it is only prepared. So no later write set may be prepared beside it.
static void await_logged_write_sets(struct provider *p, struct event *event, void *recv_ctx) {
    const int64_t last_known = log_once_last_known(p, event->seqno);
    if (last_known == event->seqno) {
        applier_await(p, event->seqno - 1, recv_ctx);
        event->was_logged = log_once_begin(p, event);
    } else if (last_known >= 0) {
        applier_await(p, last_known, recv_ctx);
    }
}

// Before a client's write set can claim to have seen it.
static void note_unchecked_write(const struct event *event) {
    if (has_plugin()) {
        unchecked_writes_note(event->names, event->seqno);
    } else if (guard_protects_unchecked_rows()) {
        unchecked_rows_note(event->names);
    }
}

static bool apply(struct provider *p, struct event *event, void *recv_ctx) {
    debug_sync(&p->debug_sync, DEBUG_SYNC_LOCAL_MONITOR_SLAVE_ENTER);
    debug_sync(&p->debug_sync, DEBUG_SYNC_APPLY_MONITOR_SLAVE_ENTER);
    // An own statement that waits for its turn may have to give way to those before it, and then needs an applier: not one that waits for
    // it to commit.
    applier_await(p, event->depends_on < event->isolated ? event->isolated : event->depends_on, recv_ctx);
    if (event->seqno <= monitor_reached(&p->apply)) {
        return true; // already in the state that came with a snapshot
    }
    await_logged_write_sets(p, event, recv_ctx);
    ddl_await_as_applier(p, event);
    await_hold(p, event->seqno, recv_ctx);
    monitor_entered(&p->apply, event->seqno);
    if (event->certified && event->flags & WSREP_FLAG_ISOLATION) {
        const struct bytes events = {event->data, event->data_length};
        event->certified = !guard_finds_statement_outdated(events) && !guard_withdraws_statement(events);
    }
    const bool is_ddl = event->certified && event->flags & WSREP_FLAG_ISOLATION;
    if (is_ddl) {
        event = ddl_check_begin_applying(p, event);
        batch_proof_forget_tables(p->batch_proof);
        const struct bytes data = {event->data, event->data_length};
        long_ddl_begin(p, &(struct ddl_record){.position.seqno = event->seqno, .flags = event->flags, .names = event->names, .data = data},
                       NULL);
    }
    const uint32_t flags = event->certified ? event->flags : dummy_flags(event->flags);
    const int64_t began = event->data_length >= LARGE_WRITE_SET || ends_fragments(flags) ? now_ns() : 0;
    const bool is_done = follows_a_hole(p, event) || (has_plugin() ? hand_to_plugin : hand_to_server)(p, event, flags, recv_ctx);
    if (event->certified && event->flags & WSREP_FLAG_IMPLICIT_DEPS) {
        note_unchecked_write(event);
    }
    log_once_end(p, event);
    if (began) {
        say_how_long(p, event, now_ns() - began);
    }
    if (is_ddl) {
        if (!is_done) {
            saved_state_doubt(p); // before its record goes: the vote comes later
        }
        long_ddl_end(p, event->seqno);
        ddl_note_applier_failure(p, event);
    }
    if (!remote.commit_left) {
        monitor_leave(&p->commit, event->seqno);
    }
    if (is_done && event->certified && is_whole_transaction(flags) && !follows_a_hole(p, event)) {
        created_check_applied(p, event->seqno, (struct bytes){event->data, event->data_length});
    }
    remote.commit_left = false; // the next write set may never reach the server
    remote.seqno = WSREP_SEQNO_UNDEFINED;
    monitor_leave(&p->apply, event->seqno);
    session_released(p);
    if (event->certified) {
        atomic_fetch_add_explicit(&p->counters->certified, 1, memory_order_relaxed);
        atomic_fetch_add_explicit(&p->counters->deps_distance, event->seqno - event->depends_on, memory_order_relaxed);
    }
    if (debug_sync_is_on(&p->debug_sync, DEBUG_SYNC_AFTER_MISSED_APPLIED) && status_catches_up(p)) {
        debug_sync_wait(&p->debug_sync, DEBUG_SYNC_AFTER_MISSED_APPLIED);
    }
    if (is_ddl) {
        ddl_check_forget(); // last, since `event` may be its own
    }
    return is_done;
}

void apply_or_fail(struct provider *p, struct event *event, void *recv_ctx) {
    const struct event *interrupted = applier_note_task(&applier, event); // an early event is applied while a later one waits
    if (!apply(p, event, recv_ctx)) {
        applier_gives_up(p, event->seqno);
    }
    applier_note_task(&applier, interrupted);
}

void apply_again(struct provider *p, const struct event *ddl, void *recv_ctx) {
    if (!hand_to_server(p, ddl, ddl->flags, recv_ctx)) {
        applier_gives_up(p, ddl->seqno);
    }
    remote.seqno = WSREP_SEQNO_UNDEFINED;
}

bool apply_batch(struct provider *p, const struct event *batch, void *recv_ctx) {
    const int64_t first = event_first_seqno(batch);
    monitor_entered(&p->apply, first);
    applier_note_task(&applier, batch);
    const bool is_done = hand_to_server(p, batch, batch->flags, recv_ctx);
    applier_note_task(&applier, NULL);
    remote.seqno = WSREP_SEQNO_UNDEFINED;
    if (remote.outcome == BATCH_OPEN || remote.outcome == BATCH_ROLLED_BACK) {
        return false;
    }
    if (!is_done || remote.outcome != BATCH_COMMITTED) {
        applier_gives_up(p, first);
        monitor_leave_all(&p->commit, first, batch->seqno);
    }
    monitor_leave_all(&p->apply, first, batch->seqno);
    session_released(p);
    return true;
}

static void apply_early_events(struct provider *p, int64_t need, void *recv_ctx) {
    struct event *event;
    while ((event = feed_pop_early(p->feed, need))) {
        apply_or_fail(p, event, recv_ctx);
        event_free(event);
    }
}

// It looks before its first wait, too: an earlier wait for a lower seqno may have used up the call for an early event.
void applier_await(struct provider *p, int64_t need, void *recv_ctx) {
    do {
        atomic_store(&applier.waiter.state, WAITER_IDLE); // before the look: who comes later interrupts again
        if (monitor_reached(&p->apply) < need) {
            apply_early_events(p, need, recv_ctx);
        }
    } while (monitor_wait(&p->apply, &applier.waiter, need, PARK_FOREVER) == MONITOR_INTERRUPTED);
}
