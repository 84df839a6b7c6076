// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

// A sidecar that hangs, and what is none: at a time of the test's own, and with a fake that stands still.
#include "base/frames.h"
#include "mock_server.h"
#include "session/silence.h"

static const int64_t LOOK = SILENCE_LOOK_MS * MS;

static void only_an_open_question_is_a_hang(void) {
    struct silence s;
    int64_t now = 5 * SECOND;
    silence_heard(&s, now);
    for (int i = 0; i < 100; i++) { // somebody who has nothing to say, and answers
        CHECK(silence_look(&s, now += LOOK / 2, 3 * LOOK) == SILENCE_WAIT);
        CHECK(silence_look(&s, now += LOOK / 2, 3 * LOOK) == SILENCE_ASK);
        CHECK(silence_look(&s, now += LOOK, 3 * LOOK) == SILENCE_WAIT);
        silence_heard(&s, now += LOOK - MS);
    }
    // The server is told within its patience, which begins with the last word.
    CHECK(silence_look(&s, now += LOOK, 3 * LOOK) == SILENCE_ASK && silence_look(&s, now += LOOK, 3 * LOOK) == SILENCE_WAIT);
    CHECK(silence_look(&s, now + LOOK, 3 * LOOK) == SILENCE_HANGS);
}

// The answer is in the socket, behind the time that passed.
static void own_absence_is_no_silence(void) {
    struct silence s;
    int64_t now = SECOND;
    silence_heard(&s, now);
    CHECK(silence_look(&s, now += 3600 * SECOND, 3 * SECOND) == SILENCE_ASK);
    for (int i = 0; i < 4; i++) {
        CHECK(silence_look(&s, now += 3600 * SECOND, 3 * SECOND) == SILENCE_WAIT);
    }
    CHECK(silence_look(&s, now + 3600 * SECOND, 3 * SECOND) == SILENCE_HANGS);
}

static void the_server_of_one_that_hangs_is_not_primary_until_it_answers(void) {
    struct node *n = node_begin("carillon.sidecar_grace=PT0.05S;carillon.fate_timeout=PT0.05S", 1);
    server_await_synced(&n->s, 1);
    wsrep_t *w = &n->s.w;
    fake_await_count(&n->f, FRAME_STATUS, 2); // asked, answered, and asked again
    CHECK(n->f.sessions == 1);
    n->f.hold = true; // what it finds when it wakes: the write set of a connection that is gone
    fake_hang(&n->f, true);
    struct certify_call sent = {0};
    certify_begin(&sent, &n->s, 1, "a");
    server_await_views(&n->s, 2);
    CHECK(n->s.views[1].status == WSREP_VIEW_NON_PRIMARY);
    CHECK(certify_end(&sent) == WSREP_WARNING && w->release(w, &sent.handle) == WSREP_OK);
    wsrep_ws_handle_t handle;
    wsrep_trx_meta_t meta;
    trx_keys(&n->s, &handle, 2, "b");
    CHECK(trx_certify(&n->s, &handle, &meta) == WSREP_CONN_FAIL && w->release(w, &handle) == WSREP_OK);
    CHECK(w->desync(w) == WSREP_TRX_FAIL);
    fake_hang(&n->f, false);
    server_await_views(&n->s, 3);
    CHECK(n->s.views[2].status == WSREP_VIEW_PRIMARY && n->f.sessions == 2 && n->f.open_count == 1);
    fake_reject(&n->f, n->f.open_calls[0], WSREP_CONN_FAIL);
    n->f.hold = false;
    trx_keys(&n->s, &handle, 3, "c");
    CHECK(trx_certify(&n->s, &handle, &meta) == WSREP_OK);
    trx_commit(&n->s, &handle, &meta);
    node_end(n);
}

// A client holds the socket's lock as long as the socket is full, and the reader must not wait for that.
static void one_that_hangs_with_a_full_socket_is_noticed(void) {
    struct node *n = node_begin("carillon.sidecar_grace=PT0.05S;carillon.fate_timeout=PT0.05S", 1);
    server_await_synced(&n->s, 1);
    fake_hang(&n->f, true);
    enum { CLIENTS = 16, ROW = 200000 };
    static char row[ROW + 1];
    memset(row, 'x', ROW);
    struct certify_call calls[CLIENTS] = {0};
    for (int i = 0; i < CLIENTS; i++) {
        certify_begin(&calls[i], &n->s, (uint64_t)i + 1, row);
    }
    server_await_views(&n->s, 2);
    CHECK(n->s.views[1].status == WSREP_VIEW_NON_PRIMARY);
    for (int i = 0; i < CLIENTS; i++) {
        CHECK(certify_end(&calls[i]) != WSREP_OK && n->s.w.release(&n->s.w, &calls[i].handle) == WSREP_OK);
    }
    fake_hang(&n->f, false);
    server_await_views(&n->s, 3);
    node_end(n);
}

int main(void) {
    only_an_open_question_is_a_hang();
    own_absence_is_no_silence();
    the_server_of_one_that_hangs_is_not_primary_until_it_answers();
    one_that_hangs_with_a_full_socket_is_noticed();
    puts("silence: ok");
    return 0;
}
