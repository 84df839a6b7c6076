// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

#include "pause.h"

#include "api.h"
#include "base/frames.h"
#include "base/lease.h"
#include "base/park.h"
#include "base/provider.h"
#include "base/uuid.h"
#include "copy_source.h"
#include "ddl_waits.h"
#include "mariadb/batch_proof.h"
#include "mariadb/server_locks.h"
#include "mariadb/waiting_client.h"
#include "mariadb_clients.h"
#include "order/event.h"
#include "order/feed.h"
#include "order/passing.h"
#include "session/calls.h"
#include "session/health.h"
#include "session/session.h"
#include "session/status.h"
#include "watch.h"

#define PAUSE_PATIENCE SECOND
#define LOOK_PERIOD (50 * MS)

static _Thread_local bool is_catching_up_killed;

wsrep_status_t provider_last_committed_id(wsrep_t *w, wsrep_gtid_t *out) {
    struct provider *p = provider_of(w);
    provider_group(p, &out->uuid);
    out->seqno = monitor_reached(&p->apply);
    return WSREP_OK;
}

static int64_t deadline_after(struct provider *p, int timeout) {
    const int64_t duration = timeout < 0 ? atomic_load(&p->options.causal_read_timeout) : timeout * SECOND;
    return now_ns() + duration;
}

// The group says up to where everything that was committed anywhere before this call reaches.
static wsrep_status_t sync_point(struct provider *p, int64_t deadline, int64_t *seqno) {
    if (!atomic_load(&p->primary)) {
        return WSREP_TRX_FAIL;
    }
    struct frame_out out;
    frame_begin(&out, FRAME_SYNC_POINT, 0);
    struct call call = {0};
    const wsrep_status_t status = session_call(p, &out, &call, deadline);
    *seqno = call.value;
    call_clear(&call);
    frame_out_free(&out);
    return status == WSREP_OK ? WSREP_OK : WSREP_TRX_FAIL;
}

// The client may have locks already, as with CREATE TRIGGER. An applier that needs one kills its statement, and waits.
void pause_catch_up(struct provider *p) {
    const int64_t deadline = deadline_after(p, -1);
    int64_t seqno = WSREP_SEQNO_UNDEFINED;
    if (is_catching_up_killed || sync_point(p, deadline, &seqno) != WSREP_OK) {
        return;
    }
    const void *thread = server_thread();
    struct waiting_client client;
    waiting_client_begin(&client, thread ? server_connection(thread) : 0, "Waiting for this node to catch up before DDL");
    while (!is_catching_up_killed && now_ns() < deadline &&
           monitor_wait(&p->apply, &(struct waiter){0}, seqno, now_ns() + LOOK_PERIOD) != MONITOR_ENTERED) {
        is_catching_up_killed = waiting_client_is_killed(&client);
    }
    waiting_client_end(&client);
}

bool pause_has_heard_all(struct provider *p) { return sync_point(p, deadline_after(p, -1), &(int64_t){0}) == WSREP_OK; }

bool pause_has_caught_up(struct provider *p) {
    const int64_t deadline = now_ns() + SECOND;
    int64_t seqno = WSREP_SEQNO_UNDEFINED;
    return sync_point(p, deadline, &seqno) == WSREP_OK && monitor_wait(&p->apply, &(struct waiter){0}, seqno, deadline) == MONITOR_ENTERED;
}

bool pause_take_kill(void) {
    const bool is_killed = is_catching_up_killed;
    is_catching_up_killed = false;
    return is_killed;
}

static bool has_applied(struct provider *p, int64_t seqno, int64_t deadline) {
    return monitor_wait(&p->apply, &(struct waiter){0}, seqno, deadline) == MONITOR_ENTERED && !(has_plugin() && seqno >= p->lost);
}

static bool has_all(struct provider *p, int64_t deadline) {
    int64_t seqno = WSREP_SEQNO_UNDEFINED;
    return sync_point(p, deadline, &seqno) == WSREP_OK && has_applied(p, seqno, deadline) &&
           passing_await(p->passing, DDL_WAIT_TO_READ, seqno, deadline);
}

wsrep_status_t provider_sync_wait(wsrep_t *w, wsrep_gtid_t *upto, int timeout, wsrep_gtid_t *out) {
    struct provider *p = provider_of(w);
    const int64_t deadline = deadline_after(p, timeout);
    wsrep_uuid_t group;
    provider_group(p, &group);
    if (upto && !uuid_equal(&upto->uuid, &group)) {
        return WSREP_TRX_MISSING;
    }
    if (!upto) {
        atomic_fetch_add_explicit(&p->counters->causal_reads, 1, memory_order_relaxed);
    }
    // MariaDB names a seqno only to wait for earlier commits, as for a transaction that has failed and has its turn.
    const bool is_over = upto ? has_applied(p, upto->seqno, deadline)
                         : timeout < 0 && mariadb_clients_judge_waits(p) ? mariadb_clients_await() : has_all(p, deadline);
    if (!is_over) {
        return WSREP_TRX_FAIL;
    }
    return out ? provider_last_committed_id(w, out) : WSREP_OK;
}

int64_t order_hold(struct provider *p) {
    struct feed *feed = p->feed;
    pthread_mutex_lock(&feed->lock);
    // One at a time, as with Galera: the end of the first one would let everything go on under the second.
    while (feed->paused) {
        pthread_cond_wait(&feed->resumed, &feed->lock);
    }
    feed->paused = true;
    feed->paused_after = INT64_MAX;
    // Nobody enters while the place is looked for: a verdict that the reader gets meanwhile would let its client in behind it.
    monitor_limit(&p->commit, 0);
    // Everything before the first event that nobody has taken yet is being worked on, local transactions included, and will end.
    int64_t seqno = atomic_load(&p->session->received);
    for (const struct event *event = feed->head; event; event = event->next) {
        if (event->type == EVENT_WRITE_SET || event->type == EVENT_VIEW) {
            seqno = event->after;
            break;
        }
    }
    feed->paused_after = seqno;
    pthread_mutex_unlock(&feed->lock);
    monitor_limit(&p->commit, seqno);
    return seqno;
}

void order_go_on(struct provider *p) {
    monitor_limit(&p->commit, INT64_MAX);
    pthread_mutex_lock(&p->feed->lock);
    p->feed->paused = false;
    pthread_mutex_unlock(&p->feed->lock);
    pthread_cond_broadcast(&p->feed->wake);
    pthread_cond_broadcast(&p->feed->resumed);
}

void order_await_turn(struct provider *p, int64_t seqno) {
    struct feed *feed = p->feed;
    pthread_mutex_lock(&feed->lock);
    // Before the pause stands, whoever it waits for may need this client's locks.
    while (feed->paused && seqno > feed->paused_after && monitor_reached(&p->apply) >= feed->paused_after) {
        pthread_cond_wait(&feed->resumed, &feed->lock);
    }
    pthread_mutex_unlock(&feed->lock);
}

// A backup is to have what was committed anywhere before it, as with Galera; but whoever pauses may hold locks that the appliers need.
static void catch_up(struct provider *p) {
    const int64_t deadline = now_ns() + PAUSE_PATIENCE;
    int64_t seqno;
    if (sync_point(p, deadline, &seqno) == WSREP_OK) {
        struct waiter waiter = {0};
        monitor_wait(&p->apply, &waiter, seqno, deadline);
    }
}

static void announce_pause(struct provider *p, bool is_paused) {
    const void *thread = is_paused ? server_thread() : NULL;
    const uint64_t connection = thread ? server_connection(thread) : 0;
    const enum backup_lock_kind kind = lease_is_held_by(p->lease, connection) ? BACKUP_LOCK_ALTER : BACKUP_LOCK_PAUSE;
    const struct backup_lock pause = {is_paused ? kind : BACKUP_LOCK_NONE, (uint32_t)connection};
    struct notices *notices = &p->health->notices;
    atomic_store(&notices->pause, pause);
    atomic_store(&notices->metadata_lock, (struct backup_lock){0}); // the watch looks again
    notices_send(p, notices);
}

wsrep_seqno_t provider_pause(wsrep_t *w) {
    struct provider *p = provider_of(w);
    ddl_await_end(p); // write sets go on passing meanwhile
    announce_pause(p, true); // first, so that no commit of an endpoint's client is ordered behind the pause
    catch_up(p);
    const int64_t seqno = order_hold(p);
    struct waiter waiter = {0};
    monitor_wait(&p->apply, &waiter, seqno, PARK_FOREVER);
    ddl_await_end(p);
    if (seqno < 0) {
        announce_pause(p, false);
        order_go_on(p); // it has no place in any order: the server takes that for a failure, and does not resume
    } else {
        watch_pause(p, true);
        copy_source_paused(p);
    }
    return seqno;
}

wsrep_status_t provider_resume(wsrep_t *w) {
    batch_proof_forget_tables(provider_of(w)->batch_proof); // DDL of the method RSU runs during a pause
    watch_pause(provider_of(w), false);
    order_go_on(provider_of(w));
    announce_pause(provider_of(w), false);
    return WSREP_OK;
}

static wsrep_status_t send_desync(struct provider *p, uint8_t desync) {
    struct frame_out out;
    frame_begin(&out, FRAME_DESYNC, 0);
    frame_put_u8(&out, desync);
    struct call call = {0};
    wsrep_status_t status = session_call(p, &out, &call, PARK_FOREVER);
    if (status != WSREP_OK) {
        provider_log(p, WSREP_LOG_WARN, "%s failed (%d): %s", desync ? "desync" : "resync", (int)status,
            call.text ? call.text : "no sidecar");
        status = WSREP_TRX_FAIL;
    }
    call_clear(&call);
    frame_out_free(&out);
    return status;
}

wsrep_status_t provider_desync(wsrep_t *w) { return send_desync(provider_of(w), 1); }

// Who is not desynced is resynced already, with an OK from the group. Otherwise NODE_FAIL, as with Galera: still desynced.
wsrep_status_t provider_resync(wsrep_t *w) { return send_desync(provider_of(w), 0) == WSREP_OK ? WSREP_OK : WSREP_NODE_FAIL; }
