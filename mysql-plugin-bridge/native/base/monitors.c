// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

#include "monitors.h"

#include "park.h"

#include <stdlib.h>
#include <string.h>

enum { RING_FIRST = 1 << 16, WAKE_BATCH = 32 };

bool monitor_init(struct monitor *monitor) {
    memset(monitor, 0, sizeof *monitor);
    monitor->left = calloc(RING_FIRST, 1);
    if (!monitor->left) {
        return false;
    }
    monitor->size = RING_FIRST;
    monitor->limit = INT64_MAX;
    monitor->left_max = -1;
    atomic_store(&monitor->reached, -1);
    pthread_mutex_init(&monitor->lock, NULL);
    return true;
}

void monitor_destroy(struct monitor *monitor) {
    free(monitor->left);
    monitor->left = NULL;
    pthread_mutex_destroy(&monitor->lock);
}

static void link_waiter(struct monitor *monitor, struct waiter *waiter) {
    struct waiter *before = monitor->last;
    while (before && before->need > waiter->need) {
        before = before->previous;
    }
    waiter->previous = before;
    waiter->next = before ? before->next : monitor->first;
    *(before ? &before->next : &monitor->first) = waiter;
    *(waiter->next ? &waiter->next->previous : &monitor->last) = waiter;
    waiter->linked = true;
}

static void unlink_waiter(struct monitor *monitor, struct waiter *waiter) {
    *(waiter->previous ? &waiter->previous->next : &monitor->first) = waiter->next;
    *(waiter->next ? &waiter->next->previous : &monitor->last) = waiter->previous;
    waiter->linked = false;
    waiter->sleeps_at = NULL;
}

static bool may_enter(const struct monitor *monitor, int64_t need) {
    return need < monitor->limit && need <= atomic_load_explicit(&monitor->reached, memory_order_relaxed);
}

// Takes the waiters off the list that may go on, gives the lock back and wakes them.
static void wake_and_unlock(struct monitor *monitor) {
    for (;;) {
        struct waiter *ready[WAKE_BATCH];
        _Atomic uint32_t *elsewhere[WAKE_BATCH];
        int count = 0;
        while (count < WAKE_BATCH && monitor->first && may_enter(monitor, monitor->first->need)) {
            ready[count] = monitor->first;
            elsewhere[count] = monitor->first->sleeps_at;
            unlink_waiter(monitor, monitor->first);
            count++;
        }
        const bool more = count == WAKE_BATCH;
        pthread_mutex_unlock(&monitor->lock);
        for (int i = 0; i < count; i++) {
            if (elsewhere[i]) {
                unpark(elsewhere[i]); // its waiter may be gone by now; unpark needs only the address
                continue;
            }
            atomic_store_explicit(&ready[i]->state, WAITER_ENTERED, memory_order_release);
            unpark(&ready[i]->state);
        }
        if (!more) {
            return;
        }
        pthread_mutex_lock(&monitor->lock);
    }
}

enum monitor_result monitor_wait(struct monitor *monitor, struct waiter *waiter, int64_t need, int64_t deadline) {
    pthread_mutex_lock(&monitor->lock);
    if (atomic_load_explicit(&waiter->state, memory_order_relaxed) == WAITER_INTERRUPTED) {
        pthread_mutex_unlock(&monitor->lock);
        return MONITOR_INTERRUPTED;
    }
    if (may_enter(monitor, need)) {
        pthread_mutex_unlock(&monitor->lock);
        return MONITOR_ENTERED;
    }
    atomic_store_explicit(&waiter->state, WAITER_WAITING, memory_order_relaxed);
    waiter->need = need;
    link_waiter(monitor, waiter);
    atomic_fetch_add_explicit(&monitor->waits, 1, memory_order_relaxed);
    pthread_mutex_unlock(&monitor->lock);
    for (;;) {
        const uint32_t state = atomic_load_explicit(&waiter->state, memory_order_acquire);
        if (state == WAITER_ENTERED) {
            atomic_store_explicit(&waiter->state, WAITER_IDLE, memory_order_relaxed);
            return MONITOR_ENTERED;
        }
        if (state == WAITER_INTERRUPTED) {
            return MONITOR_INTERRUPTED;
        }
        if (deadline != PARK_FOREVER && now_ns() >= deadline) {
            pthread_mutex_lock(&monitor->lock);
            const bool linked = waiter->linked;
            if (linked) {
                unlink_waiter(monitor, waiter);
                atomic_store_explicit(&waiter->state, WAITER_IDLE, memory_order_relaxed);
            }
            pthread_mutex_unlock(&monitor->lock);
            if (linked) {
                return MONITOR_TIMEOUT;
            }
            deadline = PARK_FOREVER; // taken off the list: its wake-up is under way
            continue;
        }
        park(&waiter->state, WAITER_WAITING, deadline);
    }
}

void monitor_wake_later(struct monitor *monitor, struct waiter *waiter, int64_t need, _Atomic uint32_t *word, uint32_t value) {
    pthread_mutex_lock(&monitor->lock);
    const bool waits = atomic_load_explicit(&waiter->state, memory_order_relaxed) == WAITER_IDLE && !may_enter(monitor, need);
    if (waits) {
        waiter->need = need;
        waiter->sleeps_at = word;
        link_waiter(monitor, waiter);
        atomic_fetch_add_explicit(&monitor->waits, 1, memory_order_relaxed);
    }
    atomic_store_explicit(word, value, memory_order_release); // under the lock, so that no wake-up comes before it
    pthread_mutex_unlock(&monitor->lock);
    if (!waits) {
        unpark(word);
    }
}

void monitor_forget(struct monitor *monitor, struct waiter *waiter) {
    pthread_mutex_lock(&monitor->lock);
    if (waiter->linked) {
        unlink_waiter(monitor, waiter);
    }
    pthread_mutex_unlock(&monitor->lock);
}

void monitor_interrupt(struct monitor *monitor, struct waiter *waiter) {
    pthread_mutex_lock(&monitor->lock);
    if (waiter->linked) {
        _Atomic uint32_t *word = waiter->sleeps_at ? waiter->sleeps_at : &waiter->state;
        unlink_waiter(monitor, waiter);
        atomic_store_explicit(&waiter->state, WAITER_INTERRUPTED, memory_order_release);
        pthread_mutex_unlock(&monitor->lock);
        unpark(word);
        return;
    }
    // Idle: the next wait ends at once. Just let in by another thread: that stands, and the interrupter's own mark decides.
    uint32_t idle = WAITER_IDLE;
    atomic_compare_exchange_strong(&waiter->state, &idle, WAITER_INTERRUPTED);
    pthread_mutex_unlock(&monitor->lock);
}

int64_t monitor_arrived(struct monitor *monitor, int64_t seqno) {
    int64_t max = atomic_load_explicit(&monitor->entered_max, memory_order_relaxed);
    while (max < seqno && !atomic_compare_exchange_weak_explicit(&monitor->entered_max, &max, seqno, memory_order_relaxed,
                                                                 memory_order_relaxed)) {
    }
    return max > seqno ? max : seqno;
}

void monitor_entered(struct monitor *monitor, int64_t seqno) {
    const int64_t reached = monitor_reached(monitor);
    const int64_t max = monitor_arrived(monitor, seqno);
    atomic_fetch_add_explicit(&monitor->entries, 1, memory_order_relaxed);
    atomic_fetch_add_explicit(&monitor->entered_early, seqno > reached + 1, memory_order_relaxed);
    atomic_fetch_add_explicit(&monitor->window_sum, max > reached ? (uint64_t)(max - reached) : 1, memory_order_relaxed);
}

void monitor_reset_averages(struct monitor *monitor) {
    atomic_store(&monitor->waits, 0);
    atomic_store(&monitor->out_of_order, 0);
    atomic_store(&monitor->leaves, 0);
    atomic_store(&monitor->entries, 0);
    atomic_store(&monitor->entered_early, 0);
    atomic_store(&monitor->window_sum, 0);
}

static bool ring_grow(struct monitor *monitor, int64_t seqno) {
    const int64_t reached = atomic_load_explicit(&monitor->reached, memory_order_relaxed);
    uint64_t size = monitor->size;
    while ((uint64_t)(seqno - reached) >= size) {
        size *= 2;
    }
    uint8_t *left = calloc(size, 1);
    if (!left) {
        return false;
    }
    for (int64_t i = reached + 1; i <= monitor->left_max; i++) {
        left[(uint64_t)i & (size - 1)] = monitor->left[(uint64_t)i & (monitor->size - 1)];
    }
    free(monitor->left);
    monitor->left = left;
    monitor->size = size;
    return true;
}

static void leave(struct monitor *monitor, int64_t first, int64_t last) {
    pthread_mutex_lock(&monitor->lock);
    int64_t reached = atomic_load_explicit(&monitor->reached, memory_order_relaxed);
    if (last <= reached) {
        pthread_mutex_unlock(&monitor->lock);
        return;
    }
    atomic_fetch_add_explicit(&monitor->leaves, 1, memory_order_relaxed);
    if (first > reached + 1) {
        atomic_fetch_add_explicit(&monitor->out_of_order, 1, memory_order_relaxed);
        if ((uint64_t)(last - reached) >= monitor->size && !ring_grow(monitor, last)) {
            abort(); // a hole in the order would stop the node for ever, silently
        }
        for (int64_t seqno = first; seqno <= last; seqno++) {
            monitor->left[(uint64_t)seqno & (monitor->size - 1)] = 1;
        }
        if (last > monitor->left_max) {
            monitor->left_max = last;
        }
        pthread_mutex_unlock(&monitor->lock);
        return;
    }
    reached = last;
    while (reached < monitor->left_max) {
        uint8_t *flag = &monitor->left[(uint64_t)(reached + 1) & (monitor->size - 1)];
        if (!*flag) {
            break;
        }
        *flag = 0;
        reached++;
    }
    atomic_store_explicit(&monitor->reached, reached, memory_order_release);
    wake_and_unlock(monitor);
}

void monitor_leave_all(struct monitor *monitor, int64_t first, int64_t last) {
    struct monitor *precursor = monitor->precursor;
    leave(monitor, first, last);
    for (int64_t seqno = first; precursor && seqno <= last; seqno++) {
        leave(precursor, seqno, seqno);
    }
}

void monitor_leave(struct monitor *monitor, int64_t seqno) { monitor_leave_all(monitor, seqno, seqno); }

static void reset(struct monitor *monitor, int64_t seqno) {
    pthread_mutex_lock(&monitor->lock);
    memset(monitor->left, 0, monitor->size);
    monitor->left_max = -1;
    atomic_store_explicit(&monitor->entered_max, seqno, memory_order_relaxed);
    atomic_store_explicit(&monitor->reached, seqno, memory_order_release);
    wake_and_unlock(monitor);
}

void monitor_reset(struct monitor *monitor, int64_t seqno) {
    struct monitor *precursor = monitor->precursor;
    if (precursor) {
        reset(precursor, seqno);
    }
    reset(monitor, seqno);
}

void monitor_set_precursor(struct monitor *monitor, struct monitor *precursor) {
    reset(precursor, monitor_reached(monitor));
    monitor->precursor = precursor;
}

void monitor_limit(struct monitor *monitor, int64_t limit) {
    pthread_mutex_lock(&monitor->lock);
    monitor->limit = limit;
    wake_and_unlock(monitor);
}
