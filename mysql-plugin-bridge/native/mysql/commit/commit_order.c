// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

#include "commit_order.h"

#include "base/park.h"
#include "mysql/apply/blockers.h"
#include "mysql/node/node.h"
#include "mysql/server/commit_tickets.h"
#include "mysql/server/settings.h"
#include "order/ddl_gate.h"
#include "order/hold.h"

// A wait for the order seldom takes as long unless somebody waits for a lock.
#define MOMENT (5 * MS)

static struct monitor places; // a seqno leaves it with its ticket, or at the latest when it leaves the provider's commit monitor
static _Atomic uint64_t overtakes;

bool commit_order_start(struct provider *p, struct sql *sql) {
    if (!monitor_init(&places)) {
        return false;
    }
    monitor_set_precursor(&p->commit, &places);
    if (settings_keep_order()) {
        commit_tickets_find(server.session_info->thread(sql->session));
    }
    return true;
}

void commit_order_free(void) {
    if (places.left) {
        monitor_destroy(&places);
    }
}

int64_t commit_order_reached(void) { return monitor_reached(&places); }

bool commit_order_wait_briefly(int64_t seqno) {
    const int64_t before = monitor_reached(&places);
    if (before >= seqno || monitor_wait(&places, &(struct waiter){0}, seqno, now_ns() + MOMENT) == MONITOR_ENTERED) {
        return true;
    }
    if (monitor_reached(&places) == before) {
        blockers_call_for_look();
        ddl_gate_give_way(node_provider());
    }
    return false;
}

static bool has_turn(int64_t seqno) {
    return !settings_keep_order() || commit_order_wait_briefly(seqno - 1) || node_provider()->inconsistent;
}

static bool follows_a_hole(int64_t seqno) { return settings_keep_order() && node_provider()->lost < seqno; }

static void take_place(THD *thread, int64_t seqno) {
    if (commit_tickets_take(thread) && monitor_reached(&places) == seqno - 1) {
        monitor_leave(&places, seqno);
    }
}

void commit_order_await(int64_t seqno) {
    while (!has_turn(seqno)) {
    }
}

bool commit_order_enter_as_applier(THD *thread, uint32_t thread_id, int64_t seqno) {
    while (!has_turn(seqno)) {
        if (blockers_hold_up_earlier(thread_id, seqno, 0)) {
            return false;
        }
    }
    if (follows_a_hole(seqno)) {
        return false;
    }
    take_place(thread, seqno);
    return true;
}

// Certification does not see gap locks and shared locks, such as that on a parent row. They have done their work once the transaction has
// its seqno. InnoDB itself releases the gap locks of a prepared transaction under READ COMMITTED.
static void release_read_locks(THD *thread) {
    void *transaction = *server.innodb_transaction(thread);
    if (transaction) {
        server.release_read_locks(transaction, false);
    }
}

static void await_turn_or_overtake(THD *thread, uint32_t thread_id, int64_t seqno, bool is_definition) {
    if (has_turn(seqno)) {
        return;
    }
    if (!is_definition && server.has_transaction(thread)) {
        release_read_locks(thread);
    }
    for (const int64_t released_at = now_ns(); !has_turn(seqno);) {
        if (blockers_hold_up_earlier(thread_id, seqno, released_at)) {
            overtakes++;
            hold_break(node_provider()->hold, seqno);
            return;
        }
    }
}

// A commit beyond a hold waits with its locks, so it breaks the hold if an earlier write set needs one of them.
static void await_hold(uint32_t thread_id, int64_t seqno) {
    struct hold *hold = node_provider()->hold;
    for (int64_t limit; seqno > (limit = hold_limit(hold));) {
        if (blockers_hold_up_earlier(thread_id, seqno, 0)) {
            hold_break(hold, seqno);
        }
        hold_await_change(hold, limit, now_ns() + MOMENT);
    }
}

bool commit_order_enter_as_client(THD *thread, uint32_t thread_id, int64_t seqno, bool is_definition) {
    await_turn_or_overtake(thread, thread_id, seqno, is_definition);
    await_hold(thread_id, seqno);
    // A node that stops knows that a moment before its applier has given the write set up.
    if (follows_a_hole(seqno) || (settings_keep_order() && node_provider()->inconsistent && commit_order_reached() < seqno - 1)) {
        return false;
    }
    take_place(thread, seqno);
    return true;
}

uint64_t commit_order_overtakes(void) { return overtakes; }
