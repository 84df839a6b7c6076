// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

// Which write sets one applier takes at once.
#include "base/park.h"
#include "mock_server.h"
#include "order/event.h"
#include "order/feed.h"
#include "order/runs.h"
#include "order/trx.h"
#include "session/session.h"
#include "wsrep/commit.h"

#include <sched.h>

enum { QUEUED = 100, SAMPLES = 200, QUICK_NS = 10000 };

static const uint32_t WHOLE = WSREP_FLAG_TRX_START | WSREP_FLAG_TRX_END;
static struct event queue[QUEUED];

static void fill_queue(uint32_t length) {
    for (uint32_t i = 0; i < length; i++) {
        queue[i] = (struct event){.seqno = 1 + i, .joins_runs = true, .next = i + 1 < length ? &queue[i + 1] : NULL};
    }
}

static struct runs at_pace(int64_t pace_ns, bool are_batches) {
    struct runs runs;
    runs_init(&runs);
    for (int i = 0; i < SAMPLES; i++) {
        runs_begin(&runs, 1);
        runs_end(&runs, 1, i % 10 == 0 ? SECOND : pace_ns, are_batches); // now and then the applier loses its processor
    }
    runs.load = RUN_LOAD;
    return runs;
}

static void a_run_has_only_consecutive_small_transactions(void) {
    const struct runs runs = at_pace(QUICK_NS, true);
    fill_queue(QUEUED);
    CHECK(runs_length(&runs, queue, QUEUED) == RUN_LENGTH_MAX);
    queue[7].seqno++; // a local transaction lies before it
    CHECK(runs_length(&runs, queue, QUEUED) == 7);
    queue[3].joins_runs = false;
    CHECK(runs_length(&runs, queue, QUEUED) == 3 && runs_length(&runs, &queue[3], QUEUED - 3) == 1);

    static struct provider p = {.options.takes_runs = true};
    CHECK(runs_admit(&p, &(struct event){.flags = WHOLE, .data_length = RUN_MEMBER_BYTES_MAX}));
    CHECK(!runs_admit(&p, &(struct event){.flags = WHOLE, .data_length = RUN_MEMBER_BYTES_MAX + 1}));
    const uint32_t others[] = {WSREP_FLAG_TRX_START, WSREP_FLAG_TRX_END, WHOLE | WSREP_FLAG_ISOLATION, WHOLE | WSREP_FLAG_PA_UNSAFE};
    for (size_t i = 0; i < sizeof others / sizeof *others; i++) {
        CHECK(!runs_admit(&p, &(struct event){.flags = others[i]}));
    }
}

static void a_few_write_sets_after_a_quiet_time_are_applied_in_parallel(void) {
    struct runs runs = at_pace(QUICK_NS, true);
    runs.came_at = now_ns() - SECOND;
    fill_queue(10);
    for (int i = 0; i < 10; i++) {
        runs_note_arrival(&runs);
    }
    CHECK(runs_length(&runs, queue, 10) == 1);
    while (runs.load < RUN_LOAD) {
        runs_note_arrival(&runs);
    }
    CHECK(runs_length(&runs, queue, 10) == 10);
}

static void slow_write_sets_are_applied_in_parallel(void) {
    struct runs runs = at_pace(5 * MS, true);
    fill_queue(QUEUED);
    runs_begin(&runs, 1);
    CHECK(runs_length(&runs, queue, QUEUED) == 1 && !runs_is_forming(&runs, &queue[QUEUED - 1], 1) && runs_backlog(&runs, 20) == 20);
}

static void a_backlog_without_batches_is_applied_in_parallel(void) {
    const struct runs runs = at_pace(QUICK_NS, false);
    fill_queue(QUEUED);
    CHECK(runs_length(&runs, queue, QUEUED) == 1 && runs_length(&runs, &queue[QUEUED - 10], 10) == 10);
}

static void a_run_is_left_only_to_an_applier_that_moves(void) {
    struct runs runs = at_pace(QUICK_NS, true);
    fill_queue(30);
    CHECK(!runs_is_forming(&runs, queue, 30));
    runs_begin(&runs, 1);
    runs.began_at += 3600 * SECOND; // however slowly this test runs
    CHECK(runs_is_forming(&runs, queue, 30) && runs_backlog(&runs, 30) == 0);
    runs.began_at = now_ns() - SECOND;
    CHECK(!runs_is_forming(&runs, queue, 30) && runs_backlog(&runs, 30) == 30);
}

static struct node *begin(int appliers) {
    struct node *n = node_begin("", appliers);
    server_await_synced(&n->s, 1);
    return n;
}

// From now on the node's runs are long.
static void pretend_load(struct node *n) {
    struct feed *feed = provider_of(&n->s.w)->feed;
    pthread_mutex_lock(&feed->lock);
    feed->runs.pace_ns = QUICK_NS;
    feed->runs.load = RUN_LOAD;
    feed->runs.came_at = feed->runs.began_at = now_ns();
    pthread_mutex_unlock(&feed->lock);
}

static void another_applier_takes_the_run_of_one_that_is_stuck(void) {
    struct node *n = begin(2);
    server_hold(&n->s, 102);
    fake_write_set(&n->f, 101, WHOLE, true, 2, "b", 1);
    server_await_entered(&n->s, 1);
    pretend_load(n);
    fake_write_set(&n->f, 101, WHOLE, true, 3, "c", 1);
    server_await_entered(&n->s, 2);
    server_hold(&n->s, -2);
    server_await_applied(&n->s, 2);
    node_end(n);
}

// As with the plugin for MySQL, a client that has failed leaves its place to the appliers.
static void a_run_applies_what_is_handed_over_meanwhile(void) {
    struct node *n = begin(1);
    struct provider *p = provider_of(&n->s.w);
    server_hold(&n->s, 102);
    fake_write_set(&n->f, 101, WHOLE, true, 1, "a", 1);
    server_await_entered(&n->s, 1);
    n->f.conflict = true;
    wsrep_ws_handle_t handle;
    wsrep_trx_meta_t meta;
    trx_keys(&n->s, &handle, 1, "row");
    CHECK(trx_certify(&n->s, &handle, &meta) == WSREP_TRX_FAIL && meta.gtid.seqno == 103);
    fake_write_set(&n->f, 101, WHOLE, true, 2, "b", 1);
    fake_write_set(&n->f, 101, WHOLE, true, 3, "c", 1);
    fake_write_set(&n->f, 104, WHOLE, true, 4, "d", 1);
    while (p->session->received < 106) {
        sched_yield();
    }
    pretend_load(n);
    server_hold(&n->s, 104);
    server_await_entered(&n->s, 2);
    provider_hand_over(p, trx_of(p, &handle));
    n->s.is_unordered = true;
    server_hold(&n->s, -2);
    server_await_applied(&n->s, 5);
    node_end(n);
}

int main(void) {
    a_run_has_only_consecutive_small_transactions();
    a_few_write_sets_after_a_quiet_time_are_applied_in_parallel();
    slow_write_sets_are_applied_in_parallel();
    a_backlog_without_batches_is_applied_in_parallel();
    a_run_is_left_only_to_an_applier_that_moves();
    another_applier_takes_the_run_of_one_that_is_stuck();
    a_run_applies_what_is_handed_over_meanwhile();
    puts("runs: ok");
    return 0;
}
