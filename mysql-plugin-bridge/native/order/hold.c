// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

#include "hold.h"

#include "base/park.h"
#include "base/provider.h"
#include "passing.h"
#include "session/session.h"

#include <ctype.h>
#include <errno.h>
#include <stdio.h>
#include <stdlib.h>

enum { LONGEST_MS = 10000, STATUS_BYTES = 64 };

void hold_init(struct hold *hold) {
    atomic_store(&hold->limit, HOLD_NO_LIMIT);
    pthread_mutex_init(&hold->lock, NULL);
    pthread_condattr_t attributes;
    pthread_condattr_init(&attributes);
    pthread_condattr_setclock(&attributes, CLOCK_MONOTONIC);
    pthread_cond_init(&hold->changed, &attributes);
    pthread_condattr_destroy(&attributes);
}

void hold_destroy(struct hold *hold) {
    pthread_cond_destroy(&hold->changed);
    pthread_mutex_destroy(&hold->lock);
}

// The caller has the lock.
static void enter(struct hold *hold, enum hold_state state) {
    hold->state = state;
    atomic_store(&hold->limit, state == HOLD_HELD ? hold->seqno : HOLD_NO_LIMIT);
    pthread_cond_broadcast(&hold->changed);
}

static void begin(struct provider *p, int64_t id, int64_t milliseconds) {
    struct hold *hold = p->hold;
    if (hold->state == HOLD_HELD && now_ns() < hold->deadline) {
        return; // the client sees the other id in the status, and retries
    }
    // Nothing passes while the seqno is read. Whatever has passed before was received before, and so is not beyond that seqno.
    atomic_store(&hold->limit, WSREP_SEQNO_UNDEFINED);
    hold->seqno = atomic_load(&p->session->received);
    hold->id = id;
    hold->deadline = now_ns() + milliseconds * MS;
    enter(hold, HOLD_HELD);
}

bool hold_request_matches(const char *request, const char *verb, int64_t *numbers, int count) {
    if (strncmp(request, verb, strlen(verb)) != 0) {
        return false;
    }
    const char *at = request + strlen(verb);
    for (int i = 0; i < count; i++) {
        if (at[0] != ' ' || !isdigit((unsigned char)at[1])) {
            return false;
        }
        char *end;
        errno = 0;
        numbers[i] = strtoll(at, &end, 10);
        if (errno) {
            return false;
        }
        at = end;
    }
    return *at == 0;
}

bool hold_request(struct provider *p, const char *request) {
    struct hold *hold = p->hold;
    int64_t numbers[2];
    bool is_valid = true;
    pthread_mutex_lock(&hold->lock);
    if (hold_request_matches(request, "begin", numbers, 2) && numbers[1] <= LONGEST_MS) {
        begin(p, numbers[0], numbers[1]);
    } else if (hold_request_matches(request, "move", numbers, 2)) {
        if (hold->state == HOLD_HELD && hold->id == numbers[0] && numbers[1] > hold->seqno) {
            hold->seqno = numbers[1];
            enter(hold, HOLD_HELD);
        }
    } else if (hold_request_matches(request, "end", numbers, 1)) {
        if (hold->state == HOLD_HELD && hold->id == numbers[0]) {
            enter(hold, p->passing->open <= hold->seqno ? HOLD_BROKEN : HOLD_ENDED); // other nodes may have ended an open DDL
        }
    } else {
        is_valid = false;
    }
    pthread_mutex_unlock(&hold->lock);
    return is_valid;
}

char *hold_status(struct hold *hold) {
    static const char *const names[] = {[HOLD_NONE] = "none", [HOLD_HELD] = "held", [HOLD_ENDED] = "ended", [HOLD_BROKEN] = "broken"};
    char text[STATUS_BYTES];
    pthread_mutex_lock(&hold->lock);
    snprintf(text, sizeof text, "%lld %s %lld", (long long)hold->id, names[hold->state], (long long)hold->seqno);
    const bool is_shown = hold->state != HOLD_NONE;
    pthread_mutex_unlock(&hold->lock);
    return is_shown ? strdup(text) : NULL;
}

void hold_await_change(struct hold *hold, int64_t limit, int64_t until) {
    pthread_mutex_lock(&hold->lock);
    while (hold->state == HOLD_HELD && hold->seqno == limit && now_ns() < until) {
        if (now_ns() >= hold->deadline) {
            enter(hold, HOLD_BROKEN);
        } else {
            const int64_t next = until < hold->deadline ? until : hold->deadline;
            pthread_cond_timedwait(&hold->changed, &hold->lock, &(struct timespec){.tv_sec = next / SECOND, .tv_nsec = next % SECOND});
        }
    }
    pthread_mutex_unlock(&hold->lock);
}

void hold_await(struct hold *hold, int64_t seqno) {
    for (int64_t limit; seqno > (limit = hold_limit(hold));) {
        hold_await_change(hold, limit, PARK_FOREVER);
    }
}

void hold_break(struct hold *hold, int64_t seqno) {
    pthread_mutex_lock(&hold->lock);
    if (hold->state == HOLD_HELD && seqno > hold->seqno) {
        enter(hold, HOLD_BROKEN);
    }
    pthread_mutex_unlock(&hold->lock);
}
