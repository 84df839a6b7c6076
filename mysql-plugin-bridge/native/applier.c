// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

// What the threads do that the server lends to recv().
#include "provider.h"

#include <stdio.h>
#include <stdlib.h>

// From this size on the log says how long a write set took: whoever waits for it wants to know.
#define LARGE_WRITE_SET (16u << 20)
// A larger one is not kept for the text in it.
#define ANNOTATED_MAX (32u << 20)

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

// An applier waits for a hold before it takes any lock. Meanwhile it applies what clients have handed over, or the server might never
// reach the hold's seqno.
static void await_hold(struct provider *p, int64_t seqno, void *recv_ctx) {
    for (int64_t limit; seqno > (limit = hold_limit(&p->hold));) {
        applier_await(p, limit, recv_ctx);
        hold_await_change(&p->hold, limit, PARK_FOREVER);
    }
}

static bool hand_to_server(struct provider *p, const struct event *event, uint32_t flags, void *recv_ctx, wsrep_bool_t *exit_loop) {
    remote = (struct remote){.kind = HANDLE_REMOTE, .seqno = event->seqno};
    const wsrep_ws_handle_t handle = {.trx_id = event->stid.trx, .opaque = &remote};
    wsrep_trx_meta_t meta = {.stid = event->stid, .depends_on = event->depends_on};
    provider_group(p, &meta.gtid.uuid);
    meta.gtid.seqno = event->seqno;
    const wsrep_buf_t data = {.ptr = event->data_length ? event->data : NULL, .len = event->data_length};
    atomic_store_explicit(&applier.seqno, event->seqno, memory_order_relaxed);
    const wsrep_cb_status_t result = p->args.apply_cb(recv_ctx, &handle, flags, &data, &meta, exit_loop);
    atomic_store_explicit(&applier.seqno, WSREP_SEQNO_UNDEFINED, memory_order_relaxed);
    return result == WSREP_CB_SUCCESS;
}

// The plugin's server lacks an earlier write set, and its node is leaving. Both write sets come again after the next start.
static bool follows_a_hole(struct provider *p, const struct event *event) { return atomic_load(&p->feed.lost) < event->seqno; }

static bool is_whole_transaction(uint32_t flags) {
    const uint32_t whole = WSREP_FLAG_TRX_START | WSREP_FLAG_TRX_END;
    return (flags & (whole | WSREP_FLAG_ISOLATION | WSREP_FLAG_ROLLBACK)) == whole;
}

// The plugin rolls back a write set that fails, and the group decides whether all nodes do without it. A node votes only when it has
// everything before that write set. So the winners of a vote agree on all earlier ones, and no sequence of votes removes every node.
static bool hand_to_plugin(struct provider *p, const struct event *event, uint32_t flags, void *recv_ctx, wsrep_bool_t *exit_loop) {
    const bool overtakes = monitor_reached(&p->apply) < event->seqno - 1;
    if (follows_a_hole(p, event) || hand_to_server(p, event, flags, recv_ctx, exit_loop)) {
        return true;
    }
    enum skip_outcome outcome = SKIP_IMPOSSIBLE;
    if (is_whole_transaction(flags)) {
        applier_await(p, event->seqno - 1, recv_ctx);
        if (follows_a_hole(p, event)) {
            return true;
        }
        if (overtakes && hand_to_server(p, event, flags, recv_ctx, exit_loop)) {
            provider_log(p, WSREP_LOG_WARN, "Write set %lld has failed beside earlier write sets, and was applied after them",
                         (long long)event->seqno);
            return true;
        }
        outcome = skip_vote(p, event->seqno);
    }
    if (outcome == SKIP_AGREED && hand_to_server(p, event, dummy_flags(flags), recv_ctx, exit_loop)) {
        return true;
    }
    feed_lose(p, event->seqno); // a released seqno would count as this node's vote for success
    return outcome == SKIP_UNDECIDED;
}

static bool apply(struct provider *p, struct event *event, void *recv_ctx, wsrep_bool_t *exit_loop) {
    debug_sync(&p->debug_sync, DEBUG_SYNC_LOCAL_MONITOR_SLAVE_ENTER);
    debug_sync(&p->debug_sync, DEBUG_SYNC_APPLY_MONITOR_SLAVE_ENTER);
    // An own statement that waits for its turn may have to give way to those before it, and then needs an applier: not one that waits for
    // it to commit.
    applier_await(p, event->depends_on < event->isolated ? event->isolated : event->depends_on, recv_ctx);
    if (event->seqno <= monitor_reached(&p->apply)) {
        return true; // already in the state that came with a snapshot
    }
    await_hold(p, event->seqno, recv_ctx);
    monitor_entered(&p->apply, event->seqno);
    const uint32_t flags = event->certified ? event->flags : dummy_flags(event->flags);
    const int64_t began = event->data_length >= LARGE_WRITE_SET || ends_fragments(flags) ? now_ns() : 0;
    const bool is_done = (has_plugin() ? hand_to_plugin : hand_to_server)(p, event, flags, recv_ctx, exit_loop);
    if (began) {
        say_how_long(p, event, now_ns() - began);
    }
    if (!remote.commit_left) {
        monitor_leave(&p->commit, event->seqno);
    }
    remote.seqno = WSREP_SEQNO_UNDEFINED;
    monitor_leave(&p->apply, event->seqno);
    session_released(p);
    if (event->certified) {
        atomic_fetch_add_explicit(&p->counters.certified, 1, memory_order_relaxed);
        atomic_fetch_add_explicit(&p->counters.deps_distance, event->seqno - event->depends_on, memory_order_relaxed);
    }
    if (debug_sync_is_on(&p->debug_sync, DEBUG_SYNC_AFTER_MISSED_APPLIED) && status_catches_up(p)) {
        debug_sync_wait(&p->debug_sync, DEBUG_SYNC_AFTER_MISSED_APPLIED);
    }
    return is_done;
}

// Other threads of the feed may go on; one thread must stay.
static bool may_exit(struct provider *p) {
    struct feed *feed = &p->feed;
    pthread_mutex_lock(&feed->lock);
    const bool ok = feed->receivers > 1;
    if (ok) {
        feed->receivers--;
    }
    pthread_mutex_unlock(&feed->lock);
    if (!ok) {
        provider_log(p, WSREP_LOG_INFO, "The server asked the last applier thread to exit: the thread stays");
    }
    return ok;
}

void recv_give_up(struct provider *p, const char *reason, bool sound) {
    if (sound) {
        provider_log(p, WSREP_LOG_ERROR, "This node leaves the group, and keeps its data: %s. Restart its server", reason);
        status_set_state(p, WSREP_MEMBER_ERROR, "Error", 5);
    } else {
        provider_log(p, WSREP_LOG_ERROR,
            "Inconsistency detected: %s. This node leaves the group and needs a state transfer from another node: "
            "restart its server", reason);
        status_set_state(p, WSREP_MEMBER_ERROR, "Inconsistent", 12);
    }
    struct frame_out out;
    frame_begin(&out, FRAME_DISCONNECT, UINT64_MAX - 1); // nobody waits for the answer
    if (!out.failed) {
        put_u16(out.bytes + 6, FRAME_DISCONNECT_GIVES_UP);
    }
    session_send_frame(p, &out);
    frame_out_free(&out);
}

static void apply_or_fail(struct provider *p, struct event *event, void *recv_ctx, wsrep_bool_t *exit_loop) {
    if (!apply(p, event, recv_ctx, exit_loop)) {
        char reason[128];
        snprintf(reason, sizeof reason, "applying write set %lld failed", (long long)event->seqno);
        vote(p, event->seqno, reason, strlen(reason));
        feed_fail(p, reason);
    }
}

void applier_await(struct provider *p, int64_t need, void *recv_ctx) {
    while (monitor_wait(&p->apply, &applier.waiter, need, PARK_FOREVER) == MONITOR_INTERRUPTED) {
        atomic_store(&applier.waiter.state, WAITER_IDLE); // before the look: who comes later interrupts again
        struct event *event;
        while ((event = feed_pop_early(&p->feed, need))) {
            wsrep_bool_t exit_loop = false;
            apply_or_fail(p, event, recv_ctx, &exit_loop);
            applier.is_to_exit |= exit_loop;
            event_free(event);
        }
    }
}

static wsrep_status_t handle(struct provider *p, struct event *event, void *recv_ctx, wsrep_bool_t *exit_loop) {
    switch (event->type) {
    case EVENT_WRITE_SET:
        apply_or_fail(p, event, recv_ctx, exit_loop);
        return WSREP_OK;
    case EVENT_VIEW:
        return views_handle(p, event, recv_ctx);
    case EVENT_STATE_REQUEST:
        return sst_request(p, event);
    case EVENT_DONATE:
        sst_donate(p, event, recv_ctx);
        return WSREP_OK;
    case EVENT_SYNCED:
        if (p->args.synced_cb(p->args.app_ctx) != WSREP_CB_SUCCESS) {
            provider_log(p, WSREP_LOG_WARN, "The server did not accept that this node is synced");
        }
        return WSREP_OK;
    case EVENT_SKIP:
        monitor_leave(&p->commit, event->seqno);
        monitor_leave(&p->apply, event->seqno);
        session_released(p);
        return WSREP_OK;
    case EVENT_FINAL:
    case EVENT_INCONSISTENT:
        break;
    }
    const bool inconsistent = event->type == EVENT_INCONSISTENT;
    if (event->evicted) {
        services_report_eviction();
    }
    if (inconsistent) {
        recv_give_up(p, event->text ? event->text : "no reason given", event->sound);
    } else {
        applier_await(p, event->after, recv_ctx);
    }
    feed_close(p);
    views_final(p, recv_ctx, inconsistent ? WSREP_SEQNO_UNDEFINED : monitor_reached(&p->apply));
    return inconsistent ? WSREP_FATAL : WSREP_CONN_FAIL;
}

// With binlog_annotate_row_events a write set has the text of its statement. The server lets its thread point there and forgets to take
// that back: its binary log and its process list read it later. Galera's ring buffer has it still. Returns what is to be kept instead of
// `former`.
static struct event *keep_statement(struct event *former, struct event *event) {
    const bool keep = event->type == EVENT_WRITE_SET && event->data_length <= ANNOTATED_MAX && event_is_annotated(event);
    struct event *needless = keep ? former : event;
    if (needless) {
        event_free(needless);
    }
    return keep ? event : former;
}

static wsrep_status_t receive(struct provider *p, void *recv_ctx) {
    struct feed *feed = &p->feed;
    wsrep_status_t result = WSREP_OK;
    wsrep_bool_t exit_loop = false;
    struct event *annotated = NULL;
    while (result == WSREP_OK) {
        struct event *event = feed_pop(p);
        if (!event) {
            result = WSREP_CONN_FAIL;
            break;
        }
        exit_loop = applier.is_to_exit = false;
        result = handle(p, event, recv_ctx, &exit_loop);
        feed_done(p, event);
        annotated = keep_statement(annotated, event);
        if (result == WSREP_OK && (exit_loop || applier.is_to_exit) && may_exit(p)) {
            feed_retire(feed, annotated);
            return WSREP_OK;
        }
    }
    pthread_mutex_lock(&feed->lock);
    feed->receivers--;
    pthread_mutex_unlock(&feed->lock);
    feed_retire(feed, annotated);
    return result;
}

wsrep_status_t provider_recv(wsrep_t *w, void *recv_ctx) {
    struct provider *p = provider_of(w);
    struct feed *feed = &p->feed;
    pthread_mutex_lock(&feed->lock);
    const bool closed = feed->closed && !feed->head;
    if (!closed) {
        feed->receivers++;
    }
    pthread_mutex_unlock(&feed->lock);
    if (closed) {
        return WSREP_FATAL;
    }
    watch_enter(p, &applier);
    const wsrep_status_t result = receive(p, recv_ctx);
    watch_leave(p, &applier);
    return result;
}
