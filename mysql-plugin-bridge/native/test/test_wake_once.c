// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

// A client sleeps from its COMMIT until its turn, unless somebody needs it sooner.
#include "base/park.h"
#include "mock_server.h"
#include "order/trx.h"

#include <sched.h>
#include <string.h>

enum { STUCK_SEQNO = 102, OTHERS = 3, CLIENT = 1 };

static const uint32_t WHOLE = WSREP_FLAG_TRX_START | WSREP_FLAG_TRX_END;

EXPORT char wsrep_emulate_bin_log = 1; // as a MariaDB without log_bin exports it

struct scene {
    struct node *node;
    wsrep_ws_handle_t open[OTHERS];
    int open_count;
    struct certify_call call;
    _Atomic uint32_t *word; // where the client sleeps
};

// The kernel counts the threads that it moves from one word's queue to another's, here to the same.
static bool is_asleep(_Atomic uint32_t *word) {
    return syscall(SYS_futex, word, FUTEX_CMP_REQUEUE_PRIVATE, 0, 1L, word, atomic_load(word)) == 1;
}

// An applier is stuck, and the client's write set gets its verdict behind it.
static void begin(struct scene *scene, const char *options, int others, bool conflicts) {
    struct node *n = node_begin("", 1);
    *scene = (struct scene){.node = n, .open_count = others};
    server_await_synced(&n->s, 1);
    options_keep(&provider_of(&n->s.w)->options, options, strlen(options));
    n->f.hold = true;
    server_hold(&n->s, STUCK_SEQNO);
    fake_write_set(&n->f, STUCK_SEQNO - 1, WHOLE, true, 50, "x", 1);
    server_await_entered(&n->s, 1);
    for (int i = 0; i < others; i++) {
        trx_keys(&n->s, &scene->open[i], 90 + (uint64_t)i, "open");
    }
    certify_begin(&scene->call, &n->s, CLIENT, "row");
    fake_await_held(&n->f, 1);
    struct provider *p = provider_of(&n->s.w);
    struct trx *trx = trx_pin(p, CLIENT);
    scene->word = &trx->call.state;
    trx_unpin(p, trx);
    while (!is_asleep(scene->word)) {
        sched_yield();
    }
    fake_verdict(&n->f, n->f.held[0], conflicts);
    while (atomic_load(scene->word) != CALL_DONE) {
        sched_yield();
    }
}

static void end(struct scene *scene) {
    wsrep_t *w = &scene->node->s.w;
    for (int i = 0; i < scene->open_count; i++) {
        CHECK(w->release(w, &scene->open[i]) == WSREP_OK);
    }
    node_end(scene->node);
}

static void commit_and_end(struct scene *scene) {
    server_hold(&scene->node->s, -2);
    trx_commit(&scene->node->s, &scene->call.handle, &scene->call.meta);
    end(scene);
}

static void a_client_sleeps_until_its_turn(void) {
    struct scene scene;
    begin(&scene, "", OTHERS, false);
    wsrep_t *w = &scene.node->s.w;
    w->stats_free(w, w->stats_get(w)); // the reader has finished with the verdict when it brings this answer
    CHECK(is_asleep(scene.word));
    server_hold(&scene.node->s, -2);
    CHECK(certify_end(&scene.call) == WSREP_OK && scene.call.meta.gtid.seqno == STUCK_SEQNO + 1);
    commit_and_end(&scene);
}

static void the_verdict_wakes_a_client(const char *options, int others) {
    struct scene scene;
    begin(&scene, options, others, false);
    CHECK(certify_end(&scene.call) == WSREP_OK);
    commit_and_end(&scene);
}

static void a_client_that_wakes_early_still_waits_for_its_turn(void) {
    struct scene scene;
    begin(&scene, "", OTHERS, false);
    unpark(scene.word);
    CHECK(certify_end(&scene.call) == WSREP_OK);
    struct monitor *commit = &provider_of(&scene.node->s.w)->commit;
    pthread_mutex_lock(&commit->lock);
    CHECK(commit->first == NULL);
    pthread_mutex_unlock(&commit->lock);
    commit_and_end(&scene);
}

// The stuck applier may wait for the client's locks.
static void a_victim_is_woken(void) {
    struct scene scene;
    begin(&scene, "", OTHERS, false);
    struct server *s = &scene.node->s;
    wsrep_seqno_t seqno;
    CHECK(s->w.abort_certification(&s->w, STUCK_SEQNO, CLIENT, &seqno) == WSREP_OK);
    CHECK(certify_end(&scene.call) == WSREP_BF_ABORT);
    server_hold(s, -2);
    CHECK(s->w.replay_trx(&s->w, &scene.call.handle, s) == WSREP_OK && s->w.release(&s->w, &scene.call.handle) == WSREP_OK);
    end(&scene);
}

static void a_client_that_fails_certification_is_woken(void) {
    struct scene scene;
    begin(&scene, "", OTHERS, true);
    CHECK(certify_end(&scene.call) == WSREP_TRX_FAIL);
    commit_and_end(&scene);
}

int main(void) {
    a_client_sleeps_until_its_turn();
    a_client_that_wakes_early_still_waits_for_its_turn();
    a_victim_is_woken();
    a_client_that_fails_certification_is_woken();
    the_verdict_wakes_a_client("carillon.wake_once=no", OTHERS);
    the_verdict_wakes_a_client("", OTHERS - 1);
    wsrep_emulate_bin_log = 0;
    the_verdict_wakes_a_client("", OTHERS);
    puts("wake once: ok");
    return 0;
}
