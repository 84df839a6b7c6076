// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

// Every sync point has somebody who comes there, waits, and goes on at the signal: as tests of a server use them, by options and status.
#include "base/frames.h"
#include "mock_server.h"

#include <sched.h>

#define ALL_ON                                                                                                                             \
    "dbug=d,abort_trx_end,after_certify_apply_monitor_enter,after_replicate_sync,after_shift_to_joining,apply_monitor_master_enter_sync,"  \
    "apply_monitor_slave_enter_sync,before_certify_apply_monitor_enter,before_local_commit_monitor_enter,before_replicate_sync,"           \
    "before_send_state_request,commit_monitor_master_enter_sync,commit_monitor_slave_enter_sync,gcs_core_after_frag_send,"                 \
    "local_monitor_master_enter_sync,local_monitor_slave_enter_sync,process_primary_configuration,recv_IST_after_apply_trx"

static const uint32_t WHOLE = WSREP_FLAG_TRX_START | WSREP_FLAG_TRX_END;

static bool waits_at(struct server *s, const char *name) {
    struct wsrep_stats_var *vars = s->w.stats_get(&s->w);
    bool found = false;
    for (struct wsrep_stats_var *v = vars; v->name; v++) {
        found |= strcmp(v->name, "debug_sync_waiters") == 0 && strcmp(v->value._string, name) == 0;
    }
    s->w.stats_free(&s->w, vars);
    return found;
}

// Whoever is under way comes to each of `names`, in this order, and to no other; returns how many there are.
static int passes(struct server *s, const char *const *names) {
    int count = 0;
    for (; names[count]; count++) {
        while (!waits_at(s, names[count])) {
            sched_yield();
        }
        char signal[64];
        snprintf(signal, sizeof signal, "signal=%s", names[count]);
        CHECK(s->w.options_set(&s->w, signal) == WSREP_OK);
    }
    return count;
}

#define PASSES(s, ...) passes(s, (const char *const[]){__VA_ARGS__, NULL})

static void *write_row(void *arg) {
    trx_write(arg, 1, "a");
    return NULL;
}

static void *abort_other(void *arg) {
    struct server *s = arg;
    wsrep_seqno_t victim;
    CHECK(s->w.abort_certification(&s->w, 200, 2, &victim) == WSREP_OK);
    return NULL;
}

static int client_passes(struct server *s) {
    pthread_t thread;
    CHECK(pthread_create(&thread, NULL, write_row, s) == 0);
    int count = PASSES(s, "before_replicate_sync", "gcs_core_after_frag_send", "after_replicate_sync", "local_monitor_master_enter_sync",
                       "before_certify_apply_monitor_enter", "apply_monitor_master_enter_sync", "after_certify_apply_monitor_enter",
                       "before_local_commit_monitor_enter", "commit_monitor_master_enter_sync");
    pthread_join(thread, NULL);
    wsrep_ws_handle_t handle;
    trx_keys(s, &handle, 2, "b");
    CHECK(pthread_create(&thread, NULL, abort_other, s) == 0);
    count += PASSES(s, "abort_trx_end");
    pthread_join(thread, NULL);
    CHECK(s->w.release(&s->w, &handle) == WSREP_OK);
    return count;
}

static void state_is(struct fake *f, uint8_t state) {
    const uint8_t body[8] = {state};
    fake_event(f, FRAME_STATE, body, sizeof body);
}

// A server that gets a snapshot, applies what it missed, and has a client.
static void somebody_comes_to_each(void) {
    struct node *n = calloc(1, sizeof *n);
    fake_start(&n->f);
    n->f.connect_snapshot = true;
    server_start(&n->s, &n->f, "");
    CHECK(n->s.w.options_set(&n->s.w, ALL_ON) == WSREP_OK);
    server_connect(&n->s);
    server_receive(&n->s, 1);
    int count = PASSES(&n->s, "process_primary_configuration", "after_shift_to_joining", "before_send_state_request");
    fake_await_count(&n->f, FRAME_SST_REQUEST, 1);
    const wsrep_gtid_t state = {.uuid = n->f.group, .seqno = 120};
    n->f.seqno = 120;
    CHECK(n->s.w.sst_received(&n->s.w, &state, NULL, 0) == WSREP_OK);

    state_is(&n->f, WSREP_MEMBER_JOINED);
    fake_write_set(&n->f, -1, WHOLE, true, 1, "x", 1);
    count += PASSES(&n->s, "local_monitor_slave_enter_sync", "apply_monitor_slave_enter_sync", "commit_monitor_slave_enter_sync",
                    "recv_IST_after_apply_trx");
    state_is(&n->f, WSREP_MEMBER_SYNCED);
    fake_write_set(&n->f, -1, WHOLE, true, 1, "y", 1);
    PASSES(&n->s, "local_monitor_slave_enter_sync", "apply_monitor_slave_enter_sync", "commit_monitor_slave_enter_sync");

    count += client_passes(&n->s);
    // The others need a MariaDB: tests/replication comes to three of batches and one of commands, tests/schema_changes to the four of DDL.
    CHECK(count == DEBUG_SYNC_POINTS - 3 - 1 - 4);
    node_end(n);
}

static void *write_large(void *arg) {
    struct server *s = arg;
    wsrep_ws_handle_t handle;
    wsrep_trx_meta_t meta;
    trx_keys(s, &handle, 1, "a");
    const wsrep_buf_t data = {calloc(1, FRAME_PART_LENGTH_MAX), FRAME_PART_LENGTH_MAX};
    CHECK(s->w.append_data(&s->w, &handle, &data, 1, WSREP_DATA_ORDERED, true) == WSREP_OK);
    CHECK(trx_certify(s, &handle, &meta) == WSREP_OK);
    trx_commit(s, &handle, &meta);
    free((void *)data.ptr);
    return NULL;
}

// A large write set waits between its pieces, and the group does not have all of it yet.
static void between_two_pieces(void) {
    struct node *n = node_begin("", 1);
    server_await_synced(&n->s, 1);
    CHECK(n->s.w.options_set(&n->s.w, "dbug=d,gcs_core_after_frag_send") == WSREP_OK);
    free(n->s.w.options_get(&n->s.w)); // the fake answers a change with a limit of 1,000 bytes, and this without one
    pthread_t thread;
    CHECK(pthread_create(&thread, NULL, write_large, &n->s) == 0);
    for (int piece = 1; piece <= 2; piece++) {
        fake_await_count(&n->f, FRAME_WS_FRAGMENT, piece);
        CHECK(n->f.counts[FRAME_CERTIFY] == 0);
        PASSES(&n->s, "gcs_core_after_frag_send");
    }
    fake_await_count(&n->f, FRAME_CERTIFY, 1);
    PASSES(&n->s, "gcs_core_after_frag_send");
    pthread_join(thread, NULL);
    node_end(n);
}

int main(void) {
    somebody_comes_to_each();
    between_two_pieces();
    puts("sync points: ok");
    return 0;
}
