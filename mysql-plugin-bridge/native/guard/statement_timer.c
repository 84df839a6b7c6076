// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

// The timer is a member of the session, which the server has given the address of its function for timeouts. It is found by that address.
#include "statement_timer.h"

#include "base/protections.h"
#include "server.h"

#include <stddef.h>
#include <time.h>

enum { SESSION_BYTES_MAX = 64 << 10 };

// The thr_timer_t of the server's installed headers.
struct timer {
    struct timespec expires;
    unsigned long long period;
    char has_expired;
    unsigned place_in_queue;
    void (*function)(void *session);
    void *session;
};

static _Atomic size_t timer_offset; // 0: not known yet

static void ignore_timeout(void *session) { (void)session; }

static struct timer *timer_of(void *session) {
    for (size_t offset = sizeof(void *); !timer_offset && offset < SESSION_BYTES_MAX; offset += sizeof(void *)) {
        const struct timer *timer = (const struct timer *)((const char *)session + offset);
        if (timer->function == mariadb.time_out) {
            timer_offset = timer->session == session && timer->period == 0 && (unsigned char)timer->has_expired <= 1 ? offset : SIZE_MAX;
        }
    }
    if (!timer_offset || timer_offset == SIZE_MAX) {
        timer_offset = SIZE_MAX;
        protection_turn_off(PROTECTION_STATEMENT_TIMEOUTS);
        return NULL;
    }
    return (struct timer *)((char *)session + timer_offset);
}

void statement_timer_stop(void *session) {
    struct timer *timer = timer_of(session);
    if (timer) {
        mariadb.end_timer(timer);
    }
}

void statement_timer_disable(void *session) {
    struct timer *timer = timer_of(session);
    if (timer) {
        timer->function = ignore_timeout;
    }
}
