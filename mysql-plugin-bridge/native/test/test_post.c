// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

// rollback() is called under the victim's locks: it waits neither for whoever is sending, nor for the sidecar. Nor does the reader, which
// alone finds that a sidecar hangs.
#include "base/park.h"
#include "mock_server.h"
#include "session/session.h"
#include "session/status.h"
#include "write_set/write_set.h"

#include <errno.h>
#include <sched.h>
#include <sys/socket.h>
#include <time.h>

enum { POST_LENGTH = FRAME_HEADER_LENGTH + WS_HEADER_LENGTH, POSTS_MAX = (1 << 20) / POST_LENGTH, PATIENCE_S = 60 };

struct rollback {
    struct server *s;
    int count;
    int refused;
};

static void *roll_back(void *arg) {
    struct rollback *r = arg;
    for (int i = 0; i < r->count; i++) {
        const wsrep_status_t status = r->s->w.rollback(&r->s->w, (uint64_t)i + 1, NULL);
        CHECK(status == WSREP_OK || status == WSREP_TRX_FAIL);
        r->refused += status != WSREP_OK;
    }
    return NULL;
}

// How many were refused. The time limit only turns a hang into a failure.
static int rollbacks_return(struct server *s, int count) {
    struct rollback r = {.s = s, .count = count};
    pthread_t thread;
    CHECK(pthread_create(&thread, NULL, roll_back, &r) == 0);
    struct timespec limit;
    clock_gettime(CLOCK_REALTIME, &limit);
    limit.tv_sec += PATIENCE_S;
    CHECK(pthread_timedjoin_np(thread, NULL, &limit) == 0);
    return r.refused;
}

static void somebody_sends(void) {
    struct node *n = node_begin("", 1);
    server_await_synced(&n->s, 1);
    struct provider *p = n->s.w.ctx;
    pthread_mutex_lock(&p->session->write_lock); // as a writer has it that sleeps until the socket takes more
    CHECK(rollbacks_return(&n->s, 3) == 0);
    CHECK(n->f.counts[FRAME_POST] == 0);
    pthread_mutex_unlock(&p->session->write_lock);
    fake_await_count(&n->f, FRAME_POST, 3);

    pthread_mutex_lock(&p->session->write_lock);
    CHECK(rollbacks_return(&n->s, POSTS_MAX + 2) == 2); // the server keeps these and comes again
    pthread_mutex_unlock(&p->session->write_lock);
    fake_await_count(&n->f, FRAME_POST, 3 + POSTS_MAX);
    CHECK(rollbacks_return(&n->s, 1) == 0);
    fake_await_count(&n->f, FRAME_POST, 3 + POSTS_MAX + 1);
    node_end(n);
}

static void fill(const struct provider *p, uint64_t consumed) {
    uint8_t frame[FRAME_HEADER_LENGTH + 20];
    frame_header(frame, sizeof frame, FRAME_PROGRESS, 0);
    put_u64(frame + 16, (uint64_t)atomic_load(&p->apply.reached));
    put_u64(frame + 24, consumed);
    put_u32(frame + 32, 0);
    while (send(atomic_load(&p->session->fd), frame, sizeof frame, MSG_DONTWAIT | MSG_NOSIGNAL) == sizeof frame) {
    }
    CHECK(errno == EAGAIN);
}

static void the_sidecar_does_not_read(void) {
    struct node *n = node_begin("", 1);
    server_await_synced(&n->s, 1);
    wsrep_gtid_t all;
    CHECK(n->s.w.sync_wait(&n->s.w, NULL, -1, &all) == WSREP_OK);
    struct provider *p = n->s.w.ctx;
    pthread_mutex_lock(&n->f.lock); // with which it reads
    pthread_mutex_lock(&p->session->write_lock);
    fill(p, p->session->consumed_sent);
    pthread_mutex_unlock(&p->session->write_lock);
    CHECK(rollbacks_return(&n->s, 2) == 0);
    CHECK(n->f.counts[FRAME_POST] == 0);
    pthread_mutex_unlock(&n->f.lock);
    fake_await_count(&n->f, FRAME_POST, 2);
    node_end(n);
}

static void nobody_is_there(void) {
    struct node *n = node_begin("carillon.sidecar_grace=PT20S", 1);
    server_await_synced(&n->s, 1);
    const struct provider *p = n->s.w.ctx;
    fake_drop(&n->f, false);
    while (atomic_load(&p->session->fd) >= 0) {
        sched_yield();
    }
    CHECK(rollbacks_return(&n->s, 1) == 1);
    fake_accept(&n->f);
    server_await_views(&n->s, 2);
    node_end(n);
}

// Its time limit, too, only turns a hang into a failure.
static void reader_goes_on(struct node *n) {
    const uint8_t donor[8] = {WSREP_MEMBER_DONOR};
    fake_event(&n->f, FRAME_STATE, donor, sizeof donor);
    struct provider *p = n->s.w.ctx;
    for (const int64_t limit = now_ns() + PATIENCE_S * SECOND; !status_desynced(p); sched_yield()) {
        CHECK(now_ns() < limit);
    }
}

static void the_reader_repeats_a_vote(void) {
    struct node *n = node_begin("", 1);
    server_await_synced(&n->s, 1);
    wsrep_t *w = &n->s.w;
    struct provider *p = w->ctx;
    const wsrep_buf_t action = {"DROP TABLE t", 12};
    const wsrep_buf_t error = {"no such table", 13};
    wsrep_trx_meta_t meta;
    CHECK(w->to_execute_start(w, 11, NULL, 0, &action, 1, WSREP_FLAG_TRX_START | WSREP_FLAG_TRX_END, &meta) == WSREP_OK);
    CHECK(w->to_execute_end(w, 11, &error) == WSREP_OK);
    fake_await_count(&n->f, FRAME_VOTE, 1);
    pthread_mutex_lock(&p->session->write_lock);
    fake_view(&n->f, WSREP_VIEW_PRIMARY, 0, ++n->f.seqno);
    reader_goes_on(n);
    pthread_mutex_unlock(&p->session->write_lock);
    fake_await_count(&n->f, FRAME_VOTE, 2);
    node_end(n);
}

static void the_reader_repeats_a_request_for_a_snapshot(void) {
    struct node *n = calloc(1, sizeof *n);
    fake_start(&n->f);
    n->f.connect_snapshot = true;
    server_start(&n->s, &n->f, "");
    server_connect(&n->s);
    server_receive(&n->s, 1);
    fake_await_count(&n->f, FRAME_SST_REQUEST, 1);
    struct provider *p = n->s.w.ctx;
    pthread_mutex_lock(&p->session->write_lock);
    fake_event(&n->f, FRAME_STATE_REQUEST, NULL, 0);
    reader_goes_on(n);
    pthread_mutex_unlock(&p->session->write_lock);
    fake_await_count(&n->f, FRAME_SST_REQUEST, 2);
    const wsrep_gtid_t state = {.uuid = n->f.group, .seqno = 120};
    n->f.seqno = 120;
    CHECK(n->s.w.sst_received(&n->s.w, &state, NULL, 0) == WSREP_OK);
    node_end(n);
}

int main(void) {
    somebody_sends();
    the_sidecar_does_not_read();
    nobody_is_there();
    the_reader_repeats_a_vote();
    the_reader_repeats_a_request_for_a_snapshot();
    puts("post: ok");
    return 0;
}
