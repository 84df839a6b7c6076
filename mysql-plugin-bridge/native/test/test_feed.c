// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

// What comes from the group: write sets, views; and standing still.
#include "base/frames.h"
#include "base/park.h"
#include "mock_server.h"
#include "order/progress.h"


static const uint32_t WHOLE = WSREP_FLAG_TRX_START | WSREP_FLAG_TRX_END;

static void applies_in_parallel_and_commits_in_order(void) {
    struct node *n = node_begin("", 2);
    server_await_synced(&n->s, 1);
    server_hold(&n->s, 102);
    fake_write_set(&n->f, 101, WHOLE, true, 1, "a", 1);
    fake_write_set(&n->f, 101, WHOLE, true, 2, "b", 1);
    server_await_entered(&n->s, 2); // the second is begun although the first stands
    pthread_mutex_lock(&n->s.lock);
    CHECK(n->s.applied_count == 0);
    pthread_mutex_unlock(&n->s.lock);
    server_hold(&n->s, -2);
    server_await_applied(&n->s, 2);

    char *large = malloc(3 << 20);
    memset(large, 'x', 3 << 20);
    fake_write_set(&n->f, -1, WHOLE, true, 3, large, 3 << 20);
    fake_write_set(&n->f, -1, WHOLE, false, 4, NULL, 0);
    fake_write_set(&n->f, -1, WHOLE | WSREP_FLAG_ISOLATION, false, 5, "c", 1);
    server_await_applied(&n->s, 5);
    CHECK(n->s.applied_length[2] == 3 << 20);
    CHECK(n->s.applied_flags[3] == (WHOLE | WSREP_FLAG_ROLLBACK));
    CHECK(n->s.applied_flags[4] == (WSREP_FLAG_TRX_START | WSREP_FLAG_ROLLBACK));
    const uint64_t skip = 107;
    n->f.seqno = 107;
    fake_event(&n->f, FRAME_SKIP, &skip, sizeof skip);
    wsrep_gtid_t out;
    CHECK(n->s.w.sync_wait(&n->s.w, NULL, -1, &out) == WSREP_OK && out.seqno == 107);
    fake_await_count(&n->f, FRAME_PROGRESS, 1);
    free(large);
    node_end(n);
}

static void the_text_of_a_statement_stays(void) {
    struct node *n = node_begin("", 2);
    server_await_synced(&n->s, 1);
    const char plain[20] = {[9] = 20};
    const char annotated[40] = {[9] = 20, [24] = (char)160, [29] = 20}; // two events of the binary log
    const char first[20] = {[4] = (char)160, [9] = 20};
    for (uint64_t i = 1; i <= 60; i++) {
        const bool whole = i % 20 == 1;
        fake_write_set(&n->f, -1, WHOLE, true, i, whole ? first : i % 20 == 11 ? annotated : plain, i % 20 == 11 ? 40 : 20);
    }
    server_await_applied(&n->s, 60);
    node_end(n);
}

static void views_wait_for_what_is_before(void) {
    struct node *n = node_begin("", 2);
    server_await_synced(&n->s, 1);
    server_hold(&n->s, 102);
    fake_write_set(&n->f, -1, WHOLE, true, 1, "a", 1);
    server_await_entered(&n->s, 1);
    fake_view(&n->f, WSREP_VIEW_PRIMARY, 0, ++n->f.seqno);
    fake_write_set(&n->f, 101, WHOLE, true, 2, "b", 1);
    pthread_mutex_lock(&n->s.lock);
    CHECK(n->s.view_count == 1 && n->s.entered == 1);
    pthread_mutex_unlock(&n->s.lock);
    server_hold(&n->s, -2);
    server_await_applied(&n->s, 2);
    CHECK(n->s.view_count == 2 && n->s.committed_at_view[1] == 102 && n->s.views[1].state_id.seqno == 103);

    fake_view(&n->f, WSREP_VIEW_NON_PRIMARY, 0, -1);
    server_await_views(&n->s, 3);
    CHECK(n->s.views[2].status == WSREP_VIEW_NON_PRIMARY && n->s.views[2].view == -1);
    CHECK(n->s.views[2].state_id.seqno == n->s.committed_at_view[2]);
    wsrep_ws_handle_t handle;
    wsrep_trx_meta_t meta;
    trx_keys(&n->s, &handle, 9, "r");
    CHECK(trx_certify(&n->s, &handle, &meta) == WSREP_CONN_FAIL && meta.gtid.seqno == -1);
    CHECK(n->s.w.release(&n->s.w, &handle) == WSREP_OK);
    CHECK(n->s.w.rollback(&n->s.w, 9, NULL) == WSREP_TRX_FAIL);
    node_end(n);
}

static void starts_from_own_position(void) {
    struct node *n = calloc(1, sizeof *n);
    fake_start(&n->f);
    n->f.connect_snapshot = true;
    n->f.seqno = 130;
    server_start(&n->s, &n->f, "");
    server_connect(&n->s);
    // Instead of a snapshot: its own position is 128, two write sets and the view it joined in follow.
    fake_view(&n->f, WSREP_VIEW_PRIMARY, FRAME_VIEW_SYNTHETIC, 128);
    n->f.seqno = 128;
    fake_write_set(&n->f, -1, WHOLE, true, 1, "a", 1);
    fake_write_set(&n->f, -1, WHOLE, true, 2, "b", 1);
    n->f.seqno = 131;
    fake_view(&n->f, WSREP_VIEW_PRIMARY, 0, 131);
    server_receive(&n->s, 1);
    fake_await_count(&n->f, FRAME_SST_REQUEST, 1);
    const wsrep_gtid_t none = {.uuid = n->f.group, .seqno = 127};
    CHECK(n->s.w.sst_received(&n->s.w, &none, NULL, 0) == WSREP_OK);
    server_await_views(&n->s, 2);
    CHECK(n->s.views[0].state_id.seqno == 128 && n->s.applied_count == 2 && n->s.applied[0] == 129 && n->s.views[1].state_id.seqno == 131);
    node_end(n);
}

static void *pause_main(void *arg) {
    struct server *s = arg;
    return (void *)(intptr_t)s->w.pause(&s->w);
}

static void pauses(void) {
    struct node *n = node_begin("", 2);
    server_await_synced(&n->s, 1);
    wsrep_t *w = &n->s.w;
    CHECK(w->desync(w) == WSREP_OK);
    server_hold(&n->s, 102);
    fake_write_set(&n->f, 101, WHOLE, true, 1, "a", 1);
    server_await_entered(&n->s, 1);
    pthread_t thread;
    pthread_create(&thread, NULL, pause_main, &n->s);
    server_await_paused(&n->s);
    server_hold(&n->s, -2);
    void *paused_at;
    pthread_join(thread, &paused_at);
    CHECK((intptr_t)paused_at == 102);
    fake_write_set(&n->f, 101, WHOLE, true, 2, "b", 1);
    struct certify_call c = {.s = &n->s};
    trx_keys(&n->s, &c.handle, 3, "c");
    CHECK(trx_certify(&n->s, &c.handle, &c.meta) == WSREP_OK && c.meta.gtid.seqno == 104);
    wsrep_gtid_t out;
    CHECK(w->sync_wait(w, NULL, 0, &out) == WSREP_TRX_FAIL && n->s.applied_count == 1);
    // Who loses behind the pause hears of it after the pause.
    n->f.conflict = true;
    struct certify_call loser = {0};
    certify_begin(&loser, &n->s, 5, "b");
    fake_await_count(&n->f, FRAME_CERTIFY, 2);
    CHECK(w->sync_wait(w, NULL, 0, &out) == WSREP_TRX_FAIL);
    const int64_t resumed_ns = now_ns();
    CHECK(w->resume(w) == WSREP_OK && w->resync(w) == WSREP_OK);
    trx_commit(&n->s, &c.handle, &c.meta);
    CHECK(certify_end(&loser) == WSREP_TRX_FAIL && loser.ended_ns >= resumed_ns);
    n->f.conflict = false;
    CHECK(w->release(w, &loser.handle) == WSREP_OK);
    CHECK(w->sync_wait(w, NULL, -1, &out) == WSREP_OK && out.seqno == 105 && n->s.applied_count == 2);
    // A second pause begins when the first ends, and holds by itself.
    CHECK(w->pause(w) == 105);
    pthread_create(&thread, NULL, pause_main, &n->s);
    CHECK(w->resume(w) == WSREP_OK);
    pthread_join(thread, &paused_at);
    CHECK((intptr_t)paused_at == 105);
    fake_write_set(&n->f, 105, WHOLE, true, 4, "d", 1);
    CHECK(w->sync_wait(w, NULL, 0, &out) == WSREP_TRX_FAIL && n->s.applied_count == 2);
    CHECK(w->resume(w) == WSREP_OK && w->sync_wait(w, NULL, -1, &out) == WSREP_OK && out.seqno == 106);
    node_end(n);
}

static bool state_is(struct server *s, const char *comment) {
    struct wsrep_stats_var *vars = s->w.stats_get(&s->w);
    const struct wsrep_stats_var *v = vars;
    while (strcmp(v->name, "local_state_comment") != 0) {
        v++;
    }
    const bool same = strcmp(v->value._string, comment) == 0;
    s->w.stats_free(&s->w, vars);
    return same;
}

static void apply_error_leaves_the_group(void) {
    struct node *n = node_begin("", 2);
    server_await_synced(&n->s, 1);
    n->s.fail_seqno = 102;
    fake_write_set(&n->f, -1, WHOLE, true, 1, "a", 1);
    fake_await_count(&n->f, FRAME_VOTE, 1);
    server_await_views(&n->s, 2);
    CHECK(n->s.views[1].memb_num == 0 && n->s.views[1].state_id.seqno == WSREP_SEQNO_UNDEFINED);
    wsrep_ws_handle_t handle;
    wsrep_trx_meta_t meta;
    trx_keys(&n->s, &handle, 2, "b");
    CHECK(trx_certify(&n->s, &handle, &meta) == WSREP_NODE_FAIL);
    CHECK(n->s.w.release(&n->s.w, &handle) == WSREP_OK);
    server_join_receivers(&n->s);
    CHECK(n->s.receiver_result[0] == WSREP_FATAL || n->s.receiver_result[1] == WSREP_FATAL);
    CHECK(state_is(&n->s, "Inconsistent"));
    // What the sidecar had under way is nobody's; with a new state the node is welcome again.
    fake_write_set(&n->f, -1, WHOLE, true, 3, "late", 4);
    server_connect(&n->s);
    server_receive(&n->s, 2);
    server_await_synced(&n->s, 2);
    CHECK(n->s.applied_count == 1);
    node_end(n);
}

// As one does that ends while it starts, for want of room for example. Its data are as good as before.
static void a_server_that_refuses_a_view_leaves_and_is_not_inconsistent(void) {
    struct node *n = node_begin("", 1);
    server_await_synced(&n->s, 1);
    n->s.fail_seqno = 102;
    fake_view(&n->f, WSREP_VIEW_PRIMARY, 0, ++n->f.seqno);
    fake_write_set(&n->f, -1, WHOLE, true, 1, "a", 1);
    fake_await_count(&n->f, FRAME_DISCONNECT, 1);
    server_join_receivers(&n->s);
    session_progress(n->s.w.ctx, true);
    CHECK(n->s.receiver_result[0] == WSREP_FATAL && state_is(&n->s, "Error") && n->f.counts[FRAME_VOTE] == 0);
    // Nothing says that the server has what it was given: its next start would go on behind that.
    pthread_mutex_lock(&n->f.lock);
    while (n->f.released < 101) { // the report of progress may still be on its way
        pthread_cond_wait(&n->f.changed, &n->f.lock);
    }
    CHECK(n->f.released == 101);
    pthread_mutex_unlock(&n->f.lock);
    server_connect(&n->s);
    server_receive(&n->s, 1);
    server_await_synced(&n->s, 2);
    node_end(n);
}

// The others apply it, and here it is lost.
static void a_commit_of_which_nothing_is_known_leaves_the_group(void) {
    struct node *n = node_begin("", 1);
    server_await_synced(&n->s, 1);
    CHECK(fake_verdict(&n->f, 4711, true) == 102); // a conflict changes nothing anywhere
    wsrep_gtid_t out;
    CHECK(n->s.w.sync_wait(&n->s.w, NULL, -1, &out) == WSREP_OK && out.seqno == 102);
    CHECK(n->f.counts[FRAME_VOTE] == 0);
    fake_verdict(&n->f, 4712, false);
    fake_await_count(&n->f, FRAME_VOTE, 1);
    fake_await_count(&n->f, FRAME_DISCONNECT, 1);
    server_join_receivers(&n->s);
    CHECK(n->s.receiver_result[0] == WSREP_FATAL);
    server_connect(&n->s);
    server_receive(&n->s, 1);
    server_await_synced(&n->s, 2);
    node_end(n);
}

static _Atomic int blind;

static void count_blindness(wsrep_log_level_t level, const char *text) {
    blind += level == WSREP_LOG_WARN && strstr(text, "does not show who waits for whose metadata lock");
}

// This program exports nothing of a server.
static void a_server_that_shows_no_locks_is_named_once(void) {
    struct node *n = calloc(1, sizeof *n);
    fake_start(&n->f);
    server_start(&n->s, &n->f, "");
    ((struct provider *)n->s.w.ctx)->args.logger_cb = count_blindness;
    server_connect(&n->s);
    server_receive(&n->s, 2);
    server_await_receivers(&n->s, 2);
    node_end(n);
    CHECK(blind == 1);
}

// A joining node is synced only when its sidecar has heard how far the server is.
static void progress_is_told_while_a_client_polls_the_status(void) {
    struct node *n = node_begin("", 2);
    server_await_synced(&n->s, 1);
    server_hold(&n->s, 102);
    fake_write_set(&n->f, -1, WHOLE, true, 1, "a", 1);
    server_await_entered(&n->s, 1);
    server_hold(&n->s, -2);
    const int64_t deadline = now_ns() + 10 * SECOND;
    for (int64_t released = 0; released < 102;) {
        CHECK(now_ns() < deadline);
        n->s.w.stats_free(&n->s.w, n->s.w.stats_get(&n->s.w));
        pthread_mutex_lock(&n->f.lock);
        released = n->f.released;
        pthread_mutex_unlock(&n->f.lock);
    }
    node_end(n);
}

int main(void) {
    a_server_that_shows_no_locks_is_named_once();
    applies_in_parallel_and_commits_in_order();
    the_text_of_a_statement_stays();
    progress_is_told_while_a_client_polls_the_status();
    views_wait_for_what_is_before();
    starts_from_own_position();
    pauses();
    apply_error_leaves_the_group();
    a_server_that_refuses_a_view_leaves_and_is_not_inconsistent();
    a_commit_of_which_nothing_is_known_leaves_the_group();
    puts("feed: ok");
    return 0;
}
