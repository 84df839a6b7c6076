// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

#include "blockers.h"

#include "base/park.h"
#include "mysql/commit/commit_list.h"
#include "mysql/node/node.h"

#include <string.h>

#define LOOK_PATIENCE (5 * SECOND)

static pthread_mutex_t lock = PTHREAD_MUTEX_INITIALIZER;
static struct blocker_list known;
static _Atomic bool is_any;
static _Atomic int64_t blocked_by_all;
static _Atomic int64_t looks_since; // 0: no look is under way
static _Atomic uint64_t aborted;
static _Atomic uint32_t is_called;

struct blocker *blockers_find(struct blocker_list *list, uint32_t id) {
    for (size_t i = 0; i < list->count; i++) {
        if (list->all[i].id == id) {
            return &list->all[i];
        }
    }
    return NULL;
}

static bool still_waits(int64_t seqno) { return monitor_reached(&node_provider()->apply) < seqno; }

static bool take(uint32_t thread_id, int64_t seqno, int64_t since) {
    if (!is_any) {
        return false;
    }
    pthread_mutex_lock(&lock);
    struct blocker *blocker = blockers_find(&known, thread_id);
    const bool blocks = blocker && blocker->blocks < seqno && blocker->seen_at >= since && still_waits(blocker->blocks);
    if (blocks) {
        aborted += !blocker->is_applier && !commits_include(thread_id);
        *blocker = known.all[--known.count];
    }
    pthread_mutex_unlock(&lock);
    return blocks;
}

bool blockers_must_yield(uint32_t thread_id) { return take(thread_id, INT64_MAX, 0); }

bool blockers_hold_up_earlier(uint32_t thread_id, int64_t seqno, int64_t since) {
    const int64_t blocked = blocked_by_all;
    const int64_t look = looks_since;
    return take(thread_id, seqno, since) || (blocked < seqno && still_waits(blocked)) || (look && now_ns() - look > LOOK_PATIENCE);
}

uint64_t blockers_aborted(void) { return aborted; }

void blockers_call_for_look(void) {
    if (!atomic_exchange(&is_called, true)) {
        unpark(&is_called);
    }
}

void blockers_publish(struct blocker_list *found, bool is_complete) {
    pthread_mutex_lock(&lock);
    for (size_t i = 0; i < found->count; i++) {
        struct blocker *before = blockers_find(&known, found->all[i].id);
        found->all[i].since = before && still_waits(before->blocks) ? before->since : found->all[i].seen_at;
        if (!is_complete && (before || known.count < BLOCKERS_MAX)) {
            *(before ? before : &known.all[known.count++]) = found->all[i];
        }
    }
    if (is_complete) {
        known.count = found->count;
        memcpy(known.all, found->all, found->count * sizeof *found->all);
        blocked_by_all = found->blocked_by_all;
    }
    is_any = known.count > 0;
    looks_since = 0;
    pthread_mutex_unlock(&lock);
}

void blockers_look_begins(void) { looks_since = now_ns(); }

bool blockers_await_call(int64_t until) {
    park(&is_called, false, until);
    return atomic_exchange(&is_called, false);
}
