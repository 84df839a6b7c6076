// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

// A monitor knows the highest seqno up to which every seqno has left. The apply monitor waits for it to reach what a write set depends on,
// the commit monitor for it to reach the seqno before its own; so both, and every wait for "all before X are done", are the same thing.
#ifndef CARILLON_MONITORS_H
#define CARILLON_MONITORS_H

#include <pthread.h>
#include <stdatomic.h>
#include <stdbool.h>
#include <stdint.h>

enum { WAITER_IDLE = 0, WAITER_WAITING, WAITER_ENTERED, WAITER_INTERRUPTED };

struct waiter {
    _Atomic uint32_t state;
    int64_t need;
    struct waiter *next;
    struct waiter *previous;
    bool linked;                 // under the monitor's lock
    _Atomic uint32_t *sleeps_at; // not NULL: its thread is parked there, see monitor_wake_later; under the monitor's lock
};

struct monitor {
    pthread_mutex_t lock;
    _Atomic int64_t reached;
    int64_t limit; // no one whose need is at or above it is let in: pause
    uint8_t *left; // ring of flags: this seqno has left out of order
    uint64_t size; // a power of two
    int64_t left_max;
    struct waiter *first; // ascending need
    struct waiter *last;
    _Atomic uint64_t waits;
    _Atomic uint64_t out_of_order;
    _Atomic uint64_t leaves;
    _Atomic uint64_t entries;
    _Atomic uint64_t entered_early; // before what precedes them had left
    _Atomic uint64_t window_sum;    // over the entries: from what was reached to the highest that had entered
    _Atomic int64_t entered_max;
    struct monitor *_Atomic precursor; // NULL, or see monitor_set_precursor
};

enum monitor_result { MONITOR_ENTERED, MONITOR_INTERRUPTED, MONITOR_TIMEOUT };

bool monitor_init(struct monitor *monitor);
void monitor_destroy(struct monitor *monitor);

// Waits until everything up to `need` has left, at most until `deadline` (now_ns). A waiter interrupted before the
// call does not wait at all.
enum monitor_result monitor_wait(struct monitor *monitor, struct waiter *waiter, int64_t need, int64_t deadline);
// Stores `value` in the `word` at which the thread of `waiter` is parked, but wakes that thread only when its wait for `need` would end.
// Once the thread has seen the value, it must call monitor_forget before it uses or frees `waiter`.
void monitor_wake_later(struct monitor *monitor, struct waiter *waiter, int64_t need, _Atomic uint32_t *word, uint32_t value);
void monitor_forget(struct monitor *monitor, struct waiter *waiter);
// Ends the wait of `waiter`, present or next.
void monitor_interrupt(struct monitor *monitor, struct waiter *waiter);
// For the averages only: `seqno` is here, and may have to wait. Returns the greatest that came.
int64_t monitor_arrived(struct monitor *monitor, int64_t seqno);
// For the averages only: the work of `seqno` begins.
void monitor_entered(struct monitor *monitor, int64_t seqno);
// Starts the averages anew.
void monitor_reset_averages(struct monitor *monitor);
// `seqno` has left. At or below what is reached: nothing happens.
void monitor_leave(struct monitor *monitor, int64_t seqno);
// All from `first` to `last` leave, none of which has left before. Nobody sees only some of them gone.
void monitor_leave_all(struct monitor *monitor, int64_t first, int64_t last);
// Starts again at `seqno`: whatever left out of order is forgotten, and who waited for less goes on.
void monitor_reset(struct monitor *monitor, int64_t seqno);
// From now on a seqno leaves `precursor` at the latest when it leaves `monitor`, and a reset holds for both. Nobody may use them meanwhile.
void monitor_set_precursor(struct monitor *monitor, struct monitor *precursor);
// Lets nobody in whose need is `limit` or more; INT64_MAX opens it.
void monitor_limit(struct monitor *monitor, int64_t limit);

// Callers announce that they wait, and then look here; whoever leaves stores here, and then looks for them (gather.c, progress.c). One of
// the two must see the other, so this load may not overtake the caller's store. On newer arm64 processors an acquiring load may.
static inline int64_t monitor_reached(struct monitor *monitor) { return atomic_load(&monitor->reached); }

#endif
