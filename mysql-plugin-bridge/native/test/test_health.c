// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

// What the provider reads in its server, and tells its sidecar. This program exports what a server does, each variable with the
// width of some series.
#include "base/frames.h"
#include "mock_server.h"
#include "session/health.h"

EXPORT extern _Atomic int mysqld_server_started;
EXPORT extern _Atomic bool abort_loop;
EXPORT extern _Atomic bool opt_readonly;
EXPORT extern _Atomic unsigned long wsrep_reject_queries;
EXPORT extern _Atomic bool wsrep_sst_donor_rejects_queries;
_Atomic int mysqld_server_started;
_Atomic bool abort_loop;
_Atomic bool opt_readonly;
_Atomic unsigned long wsrep_reject_queries;
_Atomic bool wsrep_sst_donor_rejects_queries;

static _Atomic bool wsrep_ready;
EXPORT bool _Z15wsrep_ready_getv(void);
EXPORT bool _Z15wsrep_ready_getv(void) { return atomic_load(&wsrep_ready); }

enum { ALL = 31, SERVES = FRAME_HEALTH_ACCEPTS | FRAME_HEALTH_READY };

static uint32_t read_all(void) {
    uint32_t known;
    const uint32_t set = health_read(&known);
    CHECK(known == ALL);
    return set;
}

static void reads_the_servers_variables(void) {
    CHECK(read_all() == 0);
    atomic_store(&mysqld_server_started, 1);
    CHECK(read_all() == FRAME_HEALTH_ACCEPTS);
    atomic_store(&wsrep_ready, true);
    CHECK(read_all() == SERVES);
    atomic_store(&opt_readonly, true);
    CHECK(read_all() == (SERVES | FRAME_HEALTH_READ_ONLY));
    atomic_store(&opt_readonly, false);
    atomic_store(&wsrep_reject_queries, 1UL << 32); // all of its width counts
    CHECK(read_all() == (SERVES | FRAME_HEALTH_REJECTS));
    atomic_store(&wsrep_reject_queries, 0);
    atomic_store(&wsrep_sst_donor_rejects_queries, true);
    CHECK(read_all() == (SERVES | FRAME_HEALTH_DONOR_REJECTS));
    atomic_store(&wsrep_sst_donor_rejects_queries, false);
    atomic_store(&abort_loop, true);
    CHECK(read_all() == FRAME_HEALTH_READY);
    atomic_store(&abort_loop, false);
}

static void await_health(struct fake *f, uint32_t set) {
    pthread_mutex_lock(&f->lock);
    while (f->counts[FRAME_HEALTH] == 0 || f->health_set != set) {
        pthread_cond_wait(&f->changed, &f->lock);
    }
    CHECK(f->health_known == ALL);
    pthread_mutex_unlock(&f->lock);
}

static int health_frames(struct fake *f) {
    pthread_mutex_lock(&f->lock);
    const int count = f->counts[FRAME_HEALTH];
    pthread_mutex_unlock(&f->lock);
    return count;
}

static void tells_its_sidecar(void) {
    struct node *n = node_begin("", 1);
    await_health(&n->f, SERVES);
    atomic_store(&opt_readonly, true);
    await_health(&n->f, SERVES | FRAME_HEALTH_READ_ONLY);
    atomic_store(&opt_readonly, false);
    fake_await_count(&n->f, FRAME_HEALTH, health_frames(&n->f) + 2); // also where nothing changes
    node_end(n);
}

int main(void) {
    reads_the_servers_variables();
    tells_its_sidecar();
    puts("health: ok");
    return 0;
}
