// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

// Write sets that would wait for their turn anyway leave together, and nothing keeps them for good.
#include "base/frames.h"
#include "mock_server.h"
#include "session/session.h"

#include <sched.h>
#include <string.h>

enum { BACKLOG = 6, FIRST_SEQNO = 102 };

static const uint32_t WHOLE = WSREP_FLAG_TRX_START | WSREP_FLAG_TRX_END;

static struct session *session_of(struct node *n) { return provider_of(&n->s.w)->session; }

// An applier is stuck in the first of several write sets. The time limit is out of reach, so only another reason ends a hold.
static struct node *begin_behind_backlog(void) {
    struct node *n = node_begin("", 1);
    server_await_synced(&n->s, 1);
    session_of(n)->gathered.longest_hold = 3600 * SECOND;
    n->f.hold = true;
    server_hold(&n->s, FIRST_SEQNO);
    for (uint64_t i = 0; i < BACKLOG; i++) {
        fake_write_set(&n->f, FIRST_SEQNO - 1, WHOLE, true, 50 + i, "x", 1);
    }
    while (session_of(n)->received < FIRST_SEQNO + BACKLOG - 1) {
        sched_yield();
    }
    return n;
}

// Another transaction is open, so that the writers are not alone.
static void hold_back(struct node *n, wsrep_ws_handle_t *open, struct certify_call *calls, uint32_t count) {
    trx_keys(&n->s, open, 99, "open");
    for (uint32_t i = 0; i < count; i++) {
        certify_begin(&calls[i], &n->s, i + 1, "row");
        while (session_of(n)->gathered.count <= i) {
            sched_yield();
        }
    }
}

static void commit_and_end(struct node *n, wsrep_ws_handle_t *open, struct certify_call *calls, int count) {
    fake_await_held(&n->f, count);
    server_hold(&n->s, -2);
    for (int i = 0; i < count; i++) {
        const int64_t seqno = fake_verdict(&n->f, n->f.held[i], false);
        CHECK(certify_end(&calls[i]) == WSREP_OK && calls[i].meta.gtid.seqno == seqno); // they have kept their order
        trx_commit(&n->s, &calls[i].handle, &calls[i].meta);
    }
    CHECK(!open || n->s.w.release(&n->s.w, open) == WSREP_OK);
    node_end(n);
}

static void writers_leave_when_the_backlog_is_committed(void) {
    struct node *n = begin_behind_backlog();
    wsrep_ws_handle_t open;
    struct certify_call calls[3] = {0};
    hold_back(n, &open, calls, 3);
    server_hold(&n->s, -2);
    commit_and_end(n, &open, calls, 3);
}

static void a_lone_writer_is_not_held(void) {
    struct node *n = begin_behind_backlog();
    struct certify_call call = {0};
    certify_begin(&call, &n->s, 1, "row");
    commit_and_end(n, NULL, &call, 1);
}

static void writers_leave_despite_the_backlog(const char *options, int64_t longest_hold) {
    struct node *n = begin_behind_backlog();
    options_keep(&provider_of(&n->s.w)->options, options, strlen(options));
    session_of(n)->gathered.longest_hold = longest_hold;
    wsrep_ws_handle_t open;
    struct certify_call call = {0};
    trx_keys(&n->s, &open, 99, "open");
    certify_begin(&call, &n->s, 1, "row");
    commit_and_end(n, &open, &call, 1);
}

static void another_frame_does_not_overtake_them(void) {
    struct node *n = begin_behind_backlog();
    wsrep_ws_handle_t open;
    struct certify_call calls[2] = {0};
    hold_back(n, &open, calls, 2);
    CHECK(n->s.w.desync(&n->s.w) == WSREP_OK);
    pthread_mutex_lock(&n->f.lock);
    CHECK(n->f.held_count == 2);
    pthread_mutex_unlock(&n->f.lock);
    commit_and_end(n, &open, calls, 2);
}

// The applier of the backlog waits for the victim's locks.
static void a_victim_is_not_held(int victim) {
    struct node *n = begin_behind_backlog();
    n->f.revocable = true;
    wsrep_ws_handle_t open;
    struct certify_call calls[2] = {0};
    hold_back(n, &open, calls, 2);
    wsrep_seqno_t seqno;
    CHECK(n->s.w.abort_certification(&n->s.w, FIRST_SEQNO, (uint64_t)victim + 1, &seqno) == WSREP_OK);
    CHECK(certify_end(&calls[victim]) == WSREP_TRX_FAIL && n->s.w.release(&n->s.w, &calls[victim].handle) == WSREP_OK);
    fake_await_count(&n->f, FRAME_CERTIFY, 2);
    fake_reject(&n->f, n->f.held[1 - victim], WSREP_CONN_FAIL);
    CHECK(certify_end(&calls[1 - victim]) == WSREP_CONN_FAIL && n->s.w.release(&n->s.w, &calls[1 - victim].handle) == WSREP_OK);
    commit_and_end(n, &open, calls, 0);
}

static void the_next_sidecar_hears_of_what_was_held(void) {
    struct node *n = begin_behind_backlog();
    wsrep_ws_handle_t open;
    struct certify_call calls[2] = {0};
    hold_back(n, &open, calls, 2);
    fake_drop(&n->f, true);
    fake_await_sessions(&n->f, 2);
    CHECK(n->f.open_count == 2);
    for (int i = 0; i < 2; i++) {
        fake_reject(&n->f, n->f.open_calls[i], WSREP_CONN_FAIL);
    }
    for (int i = 0; i < 2; i++) {
        CHECK(certify_end(&calls[i]) == WSREP_CONN_FAIL && n->s.w.release(&n->s.w, &calls[i].handle) == WSREP_OK);
    }
    CHECK(session_of(n)->gathered.count == 0);
    commit_and_end(n, &open, calls, 0);
}

int main(void) {
    writers_leave_when_the_backlog_is_committed();
    a_lone_writer_is_not_held();
    writers_leave_despite_the_backlog("", MS);
    writers_leave_despite_the_backlog("carillon.gather=no", 3600 * SECOND);
    another_frame_does_not_overtake_them();
    a_victim_is_not_held(0);
    a_victim_is_not_held(1);
    the_next_sidecar_hears_of_what_was_held();
    puts("gather: ok");
    return 0;
}
