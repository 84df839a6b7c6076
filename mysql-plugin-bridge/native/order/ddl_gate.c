// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

#include "ddl_gate.h"

#include "base/intended_wait.h"
#include "base/park.h"
#include "base/provider.h"
#include "event.h"
#include "feed.h"
#include "passing.h"
#include "session/health.h"
#include "session/session.h"

#define COMMIT_PATIENCE (5 * SECOND)

// Under the feed's lock, as is the next one.
static bool is_closed(const struct feed *feed) {
    const int64_t now = now_ns();
    return !feed->final_queued && (now < feed->gate.closed_until[GATE_OF_BASE] || now < feed->gate.closed_until[GATE_OF_DONATION]);
}

// Endpoints choose another writer, and status says why this node commits nothing.
static void announce(struct provider *p, bool stops_feed) {
    struct feed *feed = p->feed;
    if (!feed->paused) {
        const struct backup_lock lock = {.kind = stops_feed ? BACKUP_LOCK_PAUSE : BACKUP_LOCK_NONE};
        atomic_store(&p->health->notices.pause, lock);
    }
    if (stops_feed != feed->gate.stops_feed) {
        feed->gate.stops_feed = stops_feed;
        feed->gate.stopped_at = now_ns();
        (stops_feed ? intended_wait_begin : intended_wait_end)();
    }
}

void ddl_gate_close_until(struct provider *p, enum gate_keeper keeper, int64_t until) {
    struct feed *feed = p->feed;
    pthread_mutex_lock(&feed->lock);
    if (!is_closed(feed)) {
        feed->gate.after = atomic_load(&p->session->received);
    }
    feed->gate.closed_until[keeper] = until;
    const bool wakes = feed->gate.stops_feed;
    pthread_mutex_unlock(&feed->lock);
    if (wakes) {
        pthread_cond_broadcast(&feed->wake);
    }
}

bool ddl_gate_is_closed(struct provider *p) {
    pthread_mutex_lock(&p->feed->lock);
    const bool closed = is_closed(p->feed);
    pthread_mutex_unlock(&p->feed->lock);
    return closed;
}

int64_t ddl_gate_passed(struct provider *p) {
    pthread_mutex_lock(&p->feed->lock);
    const int64_t passed = p->feed->gate.after;
    pthread_mutex_unlock(&p->feed->lock);
    return passed;
}

bool ddl_gate_has_ddl_under_way(struct provider *p) {
    struct feed *feed = p->feed;
    pthread_mutex_lock(&feed->lock);
    const bool may_move = is_closed(feed) && !feed->paused;
    pthread_mutex_unlock(&feed->lock);
    return may_move && (monitor_reached(&p->apply) < ddl_gate_passed(p) || passing_has_statement(p->passing));
}

void ddl_gate_let_pass(struct provider *p, int64_t seqno) {
    struct feed *feed = p->feed;
    pthread_mutex_lock(&feed->lock);
    feed->gate.after = seqno > feed->gate.after ? seqno : feed->gate.after;
    const bool wakes = feed->gate.stops_feed;
    pthread_mutex_unlock(&feed->lock);
    if (wakes) {
        pthread_cond_broadcast(&feed->wake);
    }
}

void ddl_gate_give_way(struct provider *p) {
    struct feed *feed = p->feed;
    pthread_mutex_lock(&feed->lock);
    const bool gives_way = feed->gate.stops_feed && now_ns() - feed->gate.stopped_at >= COMMIT_PATIENCE;
    pthread_mutex_unlock(&feed->lock);
    if (gives_way) {
        ddl_gate_let_pass(p, atomic_load(&p->session->received));
    }
}

void ddl_gate_note(struct provider *p, int64_t seqno) {
    _Atomic int64_t *last = &p->feed->gate.last_ddl;
    for (int64_t known = *last; known < seqno && !atomic_compare_exchange_weak(last, &known, seqno);) {
    }
}

void ddl_gate_begin_notes(struct provider *p) {
    p->feed->gate.last_ddl = WSREP_SEQNO_UNDEFINED; // it may be of another history
    ddl_gate_note(p, atomic_load(&p->session->received));
}

int64_t ddl_gate_last_ddl(struct provider *p) { return p->feed->gate.last_ddl; }

bool ddl_gate_stops(struct provider *p, const struct event *head) {
    struct feed *feed = p->feed;
    // With stock MySQL the turn that each DDL statement takes first is such a write set, too.
    const bool is_ddl = head && head->type == EVENT_WRITE_SET && head->flags & WSREP_FLAG_ISOLATION;
    const bool stops = is_ddl && head->seqno > feed->gate.after && is_closed(feed);
    if (is_ddl && !stops) {
        ddl_gate_note(p, head->seqno);
    }
    if (stops || feed->gate.stops_feed) {
        announce(p, stops);
    }
    return stops;
}
