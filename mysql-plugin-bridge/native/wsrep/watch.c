// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

// Who works for the order in this server, and the thread that looks whether they do.
#include "watch.h"

#include "base/lease.h"
#include "base/park.h"
#include "base/protections.h"
#include "base/provider.h"
#include "base/thread_meter.h"
#include "lockup.h"
#include "mariadb/session_waits.h"
#include "more_appliers.h"
#include "order/event.h"
#include "order/trx.h"
#include "session/health.h"

#define LOOK_PERIOD (500 * MS)
#define END_PATIENCE (60 * SECOND)
#define LOOK_PERIOD_ALONE (50 * MS) // while a client's statement waits that is executed alone, and has locks
#define ALERT_TIME SECOND           // for so long after a client has given way, the watch looks as often
#define LOCK_PATIENCE (20 * MS)

void watch_init(struct watch *watch) {
    watch->end_patience = END_PATIENCE;
    pthread_mutex_init(&watch->lock, NULL);
    pthread_condattr_t attributes;
    pthread_condattr_init(&attributes);
    pthread_condattr_setclock(&attributes, CLOCK_MONOTONIC);
    pthread_cond_init(&watch->wake, &attributes);
    pthread_condattr_destroy(&attributes);
}

void watch_destroy(struct watch *watch) {
    pthread_cond_destroy(&watch->wake);
    pthread_mutex_destroy(&watch->lock);
}

// For those who must go on even if the watch's own thread hangs in the server.
static bool lock_briefly(struct watch *watch) {
    struct timespec until;
    clock_gettime(CLOCK_REALTIME, &until);
    const int64_t ns = until.tv_nsec + LOCK_PATIENCE;
    until = (struct timespec){.tv_sec = until.tv_sec + ns / SECOND, .tv_nsec = ns % SECOND};
    return pthread_mutex_timedlock(&watch->lock, &until) == 0;
}

// The server pauses the provider neither for locks of single tables, nor while a global lock waits for a long statement.
static void look_for_backup_lock(struct provider *p) {
    const struct applier *any = p->watch->appliers;
    const struct backup_holder holder = server_find_backup_holder(any ? any->thread : NULL);
    // Appliers ignore a global read lock. Only the pause stops them, and a session with wsrep_on=OFF asks for none.
    const enum backup_lock_kind kind = holder.has_read_lock ? BACKUP_LOCK_FRAGILE : BACKUP_LOCK_METADATA;
    const struct backup_lock lock = {holder.is_found ? kind : BACKUP_LOCK_NONE, (uint32_t)holder.connection};
    atomic_store(&p->health->notices.metadata_lock, lock);
}

static void *watch_main(void *argument) {
    struct provider *p = argument;
    struct watch *watch = p->watch;
    struct more_appliers more = {0};
    pthread_mutex_lock(&watch->lock);
    while (!watch->stop) {
        const bool is_alert = watch->tois || watch->pauser || now_ns() - watch->given_way_at < ALERT_TIME;
        const int64_t next = now_ns() + (is_alert ? LOOK_PERIOD_ALONE : LOOK_PERIOD);
        const struct timespec ts = {.tv_sec = next / SECOND, .tv_nsec = next % SECOND};
        pthread_cond_timedwait(&watch->wake, &watch->lock, &ts);
        pthread_mutex_unlock(&watch->lock);
        more_appliers_look(p, &more);
        session_waits_answer(p);
        pthread_mutex_lock(&watch->lock);
        look_for_backup_lock(p);
        if (!watch->stop && !lockup_look(p)) {
            pthread_mutex_unlock(&watch->lock);
            lockup_leave(p);
            pthread_mutex_lock(&watch->lock);
        }
    }
    pthread_mutex_unlock(&watch->lock);
    return NULL;
}

void watch_stop(struct provider *p) {
    struct watch *watch = p->watch;
    pthread_mutex_lock(&watch->lock);
    watch->stop = true;
    const bool started = watch->started;
    watch->started = false;
    pthread_mutex_unlock(&watch->lock);
    pthread_cond_signal(&watch->wake);
    if (started) {
        pthread_join(watch->thread, NULL);
    }
}

void watch_enter(struct provider *p, struct applier *applier) {
    struct watch *watch = p->watch;
    applier->thread = server_thread();
    applier->os_thread = os_thread_id();
    atomic_store(&applier->seqno, WSREP_SEQNO_UNDEFINED);
    pthread_mutex_lock(&watch->lock);
    applier->next = watch->appliers;
    watch->appliers = applier;
    if (applier->thread && !watch->started && !watch->stop) { // a server that shows nobody's locks needs no thread
        watch->started = thread_start(&watch->thread, watch_main, p) == 0;
        protection_set(PROTECTION_LOCK_WATCH, watch->started); // the next applier or replay tries again
    }
    const bool is_blind = !applier->thread && !has_plugin() && !watch->blindness_said;
    watch->blindness_said |= is_blind;
    pthread_mutex_unlock(&watch->lock);
    if (is_blind) {
        provider_log(p, WSREP_LOG_WARN, "This server does not show who waits for whose metadata lock: a write set that waits forever for "
                     "a client's lock is neither reported nor resolved");
    }
}

void watch_leave(struct provider *p, struct applier *applier) {
    struct watch *watch = p->watch;
    pthread_mutex_lock(&watch->lock);
    struct applier **at = &watch->appliers;
    while (*at != applier) {
        at = &(*at)->next;
    }
    *at = applier->next;
    pthread_mutex_unlock(&watch->lock);
}

void watch_call_appliers(struct provider *p) {
    struct watch *watch = p->watch;
    pthread_mutex_lock(&watch->lock);
    for (struct applier *applier = watch->appliers; applier; applier = applier->next) {
        monitor_interrupt(&p->apply, &applier->waiter);
    }
    pthread_mutex_unlock(&watch->lock);
}

struct turn_holder watch_applier_before_commit(struct provider *p, int64_t seqno) {
    struct watch *watch = p->watch;
    struct turn_holder found = {0};
    if (!lock_briefly(watch)) {
        return found;
    }
    for (const struct applier *applier = watch->appliers; applier; applier = applier->next) {
        if (atomic_load(&applier->seqno) == seqno && !applier->commits) {
            struct lock_holder holder;
            found = (struct turn_holder){applier->os_thread, server_lock_holders(applier->thread, &holder, 1) > 0};
        }
    }
    pthread_mutex_unlock(&watch->lock);
    return found;
}

const struct event *applier_note_task(struct applier *applier, const struct event *event) {
    const struct event *before = applier->task;
    applier->task = event;
    atomic_store_explicit(&applier->task_bytes, event ? event->data_length : 0, memory_order_relaxed);
    atomic_store_explicit(&applier->is_task_ddl, event && event->flags & WSREP_FLAG_ISOLATION, memory_order_relaxed);
    atomic_store_explicit(&applier->task_seqno, event ? event_first_seqno(event) : 0, memory_order_relaxed);
    return before;
}

bool watch_find_owner(struct provider *p, int64_t seqno, struct turn_owner *owner) {
    struct watch *watch = p->watch;
    if (!lock_briefly(watch)) {
        return false;
    }
    bool is_found = false;
    for (const struct applier *applier = watch->appliers; applier && !is_found; applier = applier->next) {
        is_found = applier->task_seqno == seqno || applier->seqno == seqno;
        if (is_found) {
            const uint64_t connection = applier->thread ? server_connection(applier->thread) : 0;
            *owner = (struct turn_owner){applier->os_thread, connection, applier->task_bytes, applier->is_task_ddl};
        }
    }
    for (const struct toi *toi = watch->tois; toi && !is_found; toi = toi->next) {
        is_found = toi->trx->seqno == seqno;
        if (is_found) {
            *owner = (struct turn_owner){.os_thread = toi->trx->os_thread, .connection = toi->connection_id, .is_ddl = true};
        }
    }
    pthread_mutex_unlock(&watch->lock);
    return is_found;
}

void watch_pause(struct provider *p, bool is_paused) {
    struct watch *watch = p->watch;
    void *thread = is_paused ? server_thread() : NULL;
    const bool is_of_lease = thread && lease_is_held_by(p->lease, server_connection(thread));
    pthread_mutex_lock(&watch->lock);
    watch->pauser = is_of_lease ? thread : NULL;
    pthread_mutex_unlock(&watch->lock);
    if (is_of_lease) {
        pthread_cond_signal(&watch->wake);
    }
}

void watch_add(struct provider *p, struct toi *toi) {
    struct watch *watch = p->watch;
    toi->thread = server_thread();
    pthread_mutex_lock(&watch->lock);
    toi->next = watch->tois;
    watch->tois = toi;
    pthread_mutex_unlock(&watch->lock);
    pthread_cond_signal(&watch->wake);
}

struct toi *watch_take(struct provider *p, uint64_t connection_id) {
    struct watch *watch = p->watch;
    pthread_mutex_lock(&watch->lock);
    struct toi **at = &watch->tois;
    while (*at && (*at)->connection_id != connection_id) {
        at = &(*at)->next;
    }
    struct toi *toi = *at;
    if (toi) {
        *at = toi->next;
    }
    pthread_mutex_unlock(&watch->lock);
    return toi;
}
