// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

// A hold keeps a server's data at one seqno for a moment, so that `carillon check` can open a snapshot at the same seqno on all nodes.
// Unlike a pause it can move forward, and it needs nobody to end it: the first commit that waits past its deadline breaks it.
// docs/internals/check.md describes the requests.
#ifndef CARILLON_HOLD_H
#define CARILLON_HOLD_H

#include <pthread.h>
#include <stdatomic.h>
#include <stdbool.h>
#include <stdint.h>

struct provider;

#define HOLD_NO_LIMIT INT64_MAX

enum hold_state { HOLD_NONE, HOLD_HELD, HOLD_ENDED, HOLD_BROKEN };

struct hold {
    _Atomic int64_t limit; // the last seqno that may change data; written under the lock, and read without it by every commit
    pthread_mutex_t lock;
    pthread_cond_t changed;
    enum hold_state state; // of the latest hold, like the fields that follow
    int64_t id;            // chosen by the client, so that two clients do not move or end each other's hold
    int64_t seqno;
    int64_t deadline;
};

void hold_init(struct hold *hold);
void hold_destroy(struct hold *hold);
// Carries out "begin ID MILLISECONDS", "move ID SEQNO" or "end ID", and never waits. Returns false if the request is none of these.
bool hold_request(struct provider *p, const char *request);
// Whether `request` is `verb` and then `count` numbers, each after one blank.
bool hold_request_matches(const char *request, const char *verb, int64_t *numbers, int count);
// The value of the status variable wsrep_hold, from malloc: "ID STATE SEQNO". NULL before the first hold, as Galera has no such variable.
char *hold_status(struct hold *hold);

static inline int64_t hold_limit(struct hold *hold) { return atomic_load(&hold->limit); }

// Waits while the hold stays at `limit`, at most until `until` of now_ns().
void hold_await_change(struct hold *hold, int64_t limit, int64_t until);
// Waits until `seqno` may change data. No earlier write set may need the caller's locks.
void hold_await(struct hold *hold, int64_t seqno);
// Ends a hold that `seqno` cannot wait for.
void hold_break(struct hold *hold, int64_t seqno);

#endif
