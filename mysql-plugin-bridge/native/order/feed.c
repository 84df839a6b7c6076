// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

#include "feed.h"

#include "base/provider.h"
#include "event.h"
#include "progress.h"
#include "session/calls.h"
#include "session/session.h"

#include <stdio.h>
#include <stdlib.h>

enum { QUEUE_LONG = 12, QUEUE_SHORT = 4, PLACES_MAX = 1 << 26 };
enum { TAKES_MIN = 32, APPLIERS_GROWTH = 4, APPLIERS_WANTED_MAX = 48 };

bool feed_init(struct feed *feed) {
    memset(feed, 0, sizeof *feed);
    pthread_mutex_init(&feed->lock, NULL);
    pthread_cond_init(&feed->wake, NULL);
    pthread_cond_init(&feed->resumed, NULL);
    feed->closed = true;
    feed->popped = -1;
    feed->isolated = -1;
    runs_init(&feed->runs);
    return true;
}

static struct event *take_early(struct feed *feed) {
    struct event *event = feed->early;
    feed->early = event->next;
    return event;
}

void feed_destroy(struct feed *feed) {
    while (feed->early) {
        event_free(take_early(feed));
    }
    while (feed->head) {
        struct event *event = feed->head;
        feed->head = event->next;
        event_free(event);
    }
    for (int i = 0; i < RETIRED_MAX; i++) {
        if (feed->retired[i]) {
            event_free(feed->retired[i]);
        }
    }
    feed_forget_transfers(feed);
    pthread_cond_destroy(&feed->wake);
    pthread_cond_destroy(&feed->resumed);
    pthread_mutex_destroy(&feed->lock);
}

// Under feed.lock. A connection's bytes count for that connection only.
static void count_consumed(struct feed *feed, uint64_t bytes, uint64_t epoch) {
    if (epoch == feed->epoch) {
        feed->consumed += bytes;
    }
}

// What is far away is of an order that this node was dropped from before it began.
static void leave(struct provider *p, int64_t seqno) {
    if (seqno - monitor_reached(&p->apply) <= PLACES_MAX) {
        monitor_leave(&p->commit, seqno);
        monitor_leave(&p->apply, seqno);
        session_released(p);
    }
}

// Nobody will work on it: its place in the order must not hold up what is behind it.
static void drop(struct provider *p, struct event *event) {
    if (event->ordered) {
        provider_lose(p, event->seqno);
    }
    if (event->ordered || event->type == EVENT_SKIP) {
        leave(p, event->seqno);
    }
    event_free(event);
}

static void drop_all(struct provider *p, struct event *first) {
    while (first) {
        struct event *event = first;
        first = event->next;
        drop(p, event);
    }
}

// Under feed.lock.
static bool wants_applier(const struct feed *feed) {
    return feed->head && feed->idle > 0 && !feed->exclusive && !feed->paused && !runs_is_forming(&feed->runs, feed->head, feed->length);
}

void feed_wake(struct feed *feed) {
    pthread_mutex_lock(&feed->lock);
    const bool wake = wants_applier(feed);
    pthread_mutex_unlock(&feed->lock);
    if (wake) {
        pthread_cond_signal(&feed->wake);
    }
}

void feed_push(struct provider *p, struct event *event) {
    struct feed *feed = p->feed;
    pthread_mutex_lock(&feed->lock);
    if (feed->closed) {
        count_consumed(feed, event->bytes, event->epoch);
        pthread_mutex_unlock(&feed->lock);
        drop(p, event); // on its way when this node gave up its state
        return;
    }
    event->next = NULL;
    if (feed->tail) {
        feed->tail->next = event;
    } else {
        feed->head = event;
    }
    feed->tail = event;
    if (event->ordered) {
        atomic_store(&p->session->received, event->seqno);
    }
    if (event->joins_runs) {
        runs_note_arrival(&feed->runs);
    }
    feed->starts += event->starts > 0;
    feed->fed |= event->type == EVENT_VIEW;
    feed->length++;
    feed->length_sum += feed->length;
    feed->length_samples++;
    if (feed->length > feed->length_max) {
        feed->length_max = feed->length;
    }
    const bool wake = !event->joins_runs && wants_applier(feed);
    const bool wake_all = event->type == EVENT_FINAL || event->type == EVENT_INCONSISTENT;
    pthread_mutex_unlock(&feed->lock);
    if (wake_all) {
        pthread_cond_broadcast(&feed->wake);
    } else if (wake) {
        pthread_cond_signal(&feed->wake);
    }
}

void feed_push_early(struct provider *p, struct event *event) {
    struct feed *feed = p->feed;
    pthread_mutex_lock(&feed->lock);
    if (feed->closed) {
        pthread_mutex_unlock(&feed->lock);
        drop(p, event);
        return;
    }
    struct event **link = &feed->early;
    while (*link && (*link)->seqno < event->seqno) {
        link = &(*link)->next;
    }
    event->next = *link;
    *link = event;
    pthread_mutex_unlock(&feed->lock);
    pthread_cond_broadcast(&feed->wake);
}

struct event *feed_pop_early(struct feed *feed, int64_t until) {
    pthread_mutex_lock(&feed->lock);
    struct event *event = feed->early && feed->early->seqno <= until ? take_early(feed) : NULL;
    pthread_mutex_unlock(&feed->lock);
    return event;
}

// Under feed.lock. Behind the view with which its order begins, before all that may wait for it. False: that view is worked off.
static bool insert_in_turn(struct feed *feed, struct event *event, uint64_t order) {
    struct event *view = feed->head;
    while (view && view->starts != order) {
        view = view->next;
    }
    if (feed->closed || (!view && feed->starting != order)) {
        return false;
    }
    struct event **link = view ? &view->next : &feed->head;
    event->next = *link;
    *link = event;
    if (!event->next) {
        feed->tail = event;
    }
    feed->length++;
    return true;
}

void feed_leave(struct provider *p, int64_t seqno, uint64_t order) {
    struct feed *feed = p->feed;
    // Whoever has a place behind such a view has it from the reader, which counted the view before.
    if (atomic_load_explicit(&feed->starts, memory_order_acquire) == 0) {
        leave(p, seqno);
        return;
    }
    struct event *event = event_new(EVENT_SKIP, 0);
    if (!event) {
        abort(); // a hole in the order would stop the node for ever, silently
    }
    event->seqno = seqno;
    pthread_mutex_lock(&feed->lock);
    const bool in_turn = insert_in_turn(feed, event, order); // if the view is being worked on, its end wakes who goes on
    pthread_mutex_unlock(&feed->lock);
    if (!in_turn) {
        drop(p, event);
    }
}

void feed_push_final(struct provider *p) {
    struct feed *feed = p->feed;
    pthread_mutex_lock(&feed->lock);
    const bool queued = feed->final_queued || feed->closed;
    feed->final_queued = true;
    pthread_mutex_unlock(&feed->lock);
    if (queued) {
        return;
    }
    atomic_store(&p->primary, false);
    struct event *event = event_new(EVENT_FINAL, 0);
    if (!event) {
        abort(); // the server would wait for ever
    }
    event->after = atomic_load(&p->session->received);
    feed_push(p, event);
    calls_kick_all(p->calls);
}

void feed_consumed(struct provider *p, uint64_t bytes, uint64_t epoch) {
    pthread_mutex_lock(&p->feed->lock);
    count_consumed(p->feed, bytes, epoch);
    pthread_mutex_unlock(&p->feed->lock);
}

// What is queued is dropped, the next event ends the connection.
static void end(struct provider *p, const char *reason, bool sound) {
    struct feed *feed = p->feed;
    struct event *event = event_new(EVENT_INCONSISTENT, 0);
    if (!event) {
        abort();
    }
    event->sound = sound;
    event->text = strdup(reason);
    atomic_store(&p->inconsistent, true);
    atomic_store(&p->primary, false);
    pthread_mutex_lock(&feed->lock);
    event->next = feed->head;
    feed->head = event;
    if (!feed->tail) {
        feed->tail = event;
    }
    feed->length++;
    pthread_mutex_unlock(&feed->lock);
    pthread_cond_broadcast(&feed->wake);
    calls_kick_all(p->calls);
}

void feed_fail(struct provider *p, const char *reason) { end(p, reason, false); }

void feed_give_up(struct provider *p, const char *reason) { end(p, reason, true); }

// Under feed.lock. Takes the head off the queue, with the rest of its run if it begins one. Returns the last event taken.
static struct event *take_run(struct feed *feed) {
    const uint32_t length = runs_length(&feed->runs, feed->head, feed->length);
    struct event *last = feed->head;
    if (last->joins_runs) {
        runs_begin(&feed->runs, length);
    }
    for (uint32_t i = 1; i < length; i++) {
        last = last->next;
    }
    feed->head = last->next;
    last->next = NULL;
    if (!feed->head) {
        feed->tail = NULL;
    }
    feed->length -= length;
    return last;
}

void feed_await_wake(struct feed *feed) {
    struct timespec until;
    clock_gettime(CLOCK_REALTIME, &until);
    until.tv_sec++;
    pthread_cond_timedwait(&feed->wake, &feed->lock, &until);
}

struct event *feed_pop(struct provider *p) {
    struct feed *feed = p->feed;
    pthread_mutex_lock(&feed->lock);
    for (;;) {
        struct event *event = feed->head;
        if (feed->early && (!event || event->after >= feed->early->seqno)) {
            event = take_early(feed); // also during a pause, or beside a view: these wait for it
            pthread_mutex_unlock(&feed->lock);
            return event;
        }
        const bool no_work = event && (event->type == EVENT_FINAL || event->type == EVENT_INCONSISTENT || event->type == EVENT_SKIP);
        const bool is_at_gate = ddl_gate_stops(p, event);
        if (event && !is_at_gate && !feed->exclusive && (!feed->paused || no_work) &&
            !runs_is_forming(&feed->runs, event, feed->length)) {
            break;
        }
        if (feed->closed && !event) {
            pthread_mutex_unlock(&feed->lock);
            return NULL;
        }
        feed->idle++;
        if (is_at_gate) {
            feed_await_wake(feed);
        } else {
            pthread_cond_wait(&feed->wake, &feed->lock);
        }
        feed->idle--;
    }
    struct event *event = feed->head;
    struct event *last = take_run(feed);
    feed->exclusive = event->type != EVENT_WRITE_SET;
    feed->starting = event->starts;
    if (event->type == EVENT_WRITE_SET) {
        feed->popped = last->seqno;
        feed->takes++;
        feed->starved_takes += feed->head && feed->idle == 0;
    }
    // Writers elsewhere may be held because of this queue.
    const bool tell = feed->length_told >= QUEUE_LONG && runs_backlog(&feed->runs, feed->length) <= QUEUE_SHORT;
    const bool has_more = wants_applier(feed); // the reader wakes one applier for all that it has read
    pthread_mutex_unlock(&feed->lock);
    if (has_more) {
        pthread_cond_signal(&feed->wake);
    }
    if (tell) {
        session_progress(p, true);
    }
    return event;
}

uint32_t feed_appliers_wanted(struct provider *p) {
    struct feed *feed = p->feed;
    pthread_mutex_lock(&feed->lock);
    const bool starves = feed->takes >= TAKES_MIN && feed->starved_takes >= feed->takes / 4 && !feed->closed && !feed->final_queued;
    const uint32_t present = feed->receivers;
    feed->takes = feed->starved_takes = 0;
    pthread_mutex_unlock(&feed->lock);
    if (!starves || !p->options.adds_appliers || present >= APPLIERS_WANTED_MAX) {
        return 0;
    }
    return present * APPLIERS_GROWTH < APPLIERS_WANTED_MAX ? present * APPLIERS_GROWTH : APPLIERS_WANTED_MAX;
}

void feed_done(struct provider *p, struct event *event) {
    struct feed *feed = p->feed;
    pthread_mutex_lock(&feed->lock);
    count_consumed(feed, event->bytes, event->epoch);
    if (event->starts) {
        feed->starts--;
        feed->starting = 0;
    }
    const bool wake = event->type != EVENT_WRITE_SET;
    if (wake) {
        feed->exclusive = false;
    }
    pthread_mutex_unlock(&feed->lock);
    if (wake) {
        pthread_cond_broadcast(&feed->wake);
    }
}

void feed_run_done(struct provider *p, const struct event *run, int64_t pace_ns, bool are_batches) {
    struct feed *feed = p->feed;
    pthread_mutex_lock(&feed->lock);
    uint32_t length = 0;
    for (const struct event *member = run; member; member = member->next) {
        length++;
        count_consumed(feed, member->bytes, member->epoch);
    }
    runs_end(&feed->runs, length, pace_ns, are_batches);
    pthread_mutex_unlock(&feed->lock);
}

void feed_retire(struct feed *feed, struct event *event) {
    if (event) {
        pthread_mutex_lock(&feed->lock);
        struct event **place = &feed->retired[feed->retired_count++ % RETIRED_MAX];
        struct event *former = *place;
        *place = event;
        pthread_mutex_unlock(&feed->lock);
        if (former) {
            event_free(former);
        }
    }
}

void feed_forget_transfers(struct feed *feed) {
    feed->sst_asked = false;
    feed->donates = false;
    frame_out_free(&feed->unheard_end);
    frame_out_free(&feed->sst_request);
    feed->sst_request = (struct frame_out){0};
}

void feed_close(struct provider *p) {
    struct feed *feed = p->feed;
    pthread_mutex_lock(&feed->lock);
    struct event *rest = feed->head;
    struct event *early = feed->early;
    feed->early = NULL;
    feed->head = feed->tail = NULL;
    feed->length = 0;
    feed->closed = true;
    feed->final_queued = false;
    feed->fed = false;
    feed->spare_appliers = 0; // all appliers exit
    feed_forget_transfers(feed);
    for (struct event *event = rest; event; event = event->next) {
        count_consumed(feed, event->bytes, event->epoch);
        feed->starts -= event->starts > 0;
    }
    pthread_mutex_unlock(&feed->lock);
    drop_all(p, early);
    drop_all(p, rest);
}
