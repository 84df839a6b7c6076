// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

// The sessions that hold a lock for which an applier waits, as lock_watch.c has found them. A client's next write or commit then fails with
// error 1213. InnoDB could roll such clients back from outside, but one that reads next would then commit rows that are gone.
#ifndef CARILLON_MYSQL_BLOCKERS_H
#define CARILLON_MYSQL_BLOCKERS_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

enum { BLOCKERS_MAX = 1024 };

struct blocker {
    uint32_t id;
    int64_t blocks;  // the lowest seqno that waits for it. The entry counts until that write set is applied
    int64_t since;   // the first look that has found it
    int64_t seen_at; // when the latest such look began
    bool waits;      // for a row lock itself
    bool is_applier;
    bool is_indirect; // it only keeps the statement of carillon alter from its lock, and the write set waits behind that statement
};

struct blocker_list {
    size_t count;
    struct blocker all[BLOCKERS_MAX];
    int64_t blocked_by_all; // not 0: any commit that waits may be in the way of this seqno
};

// Tells that session, once, that it is in the way.
bool blockers_must_yield(uint32_t thread_id);
// For a commit that waits for the write sets before `seqno`: whether a look that began after `since` has found it in the way of one.
bool blockers_hold_up_earlier(uint32_t thread_id, int64_t seqno, int64_t since);
// Transactions that gave way, or were disconnected.
uint64_t blockers_aborted(void);

// Commits wait, and nothing moves.
void blockers_call_for_look(void);

// The rest is for the thread that looks.
struct blocker *blockers_find(struct blocker_list *list, uint32_t id);
// Replaces the known blockers by those of a complete look, or adds those of another look. `found` learns since when each is known.
void blockers_publish(struct blocker_list *found, bool is_complete);
// A look begins. If it does not end, it may itself wait for a commit's lock.
void blockers_look_begins(void);
// Sleeps until `until` of now_ns(), or until the next call for a look. Tells whether there was a call.
bool blockers_await_call(int64_t until);

#endif
