// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

// Snapshots: who needs one, who gives one, and what becomes of a server that gets none.
#include "base/frames.h"
#include "base/shell.h"
#include "mock_server.h"

#include <errno.h>
#include <signal.h>
#include <sched.h>
#include <sys/wait.h>
#include <unistd.h>

static const uint32_t WHOLE = WSREP_FLAG_TRX_START | WSREP_FLAG_TRX_END;

static void donate(struct node *n, int64_t seqno) { node_donate(n, seqno, "rsync", 5); }

static void snapshot(void) {
    struct node *n = calloc(1, sizeof *n);
    fake_start(&n->f);
    n->f.connect_snapshot = true;
    server_start(&n->s, &n->f, "");
    server_connect(&n->s);
    server_receive(&n->s, 2);
    fake_await_count(&n->f, FRAME_SST_REQUEST, 1);
    CHECK(n->s.connected_count == 1 && n->s.view_count == 0 && n->s.sst_count == 1);
    const wsrep_gtid_t state = {.uuid = n->f.group, .seqno = 120};
    n->f.seqno = 120;
    CHECK(n->s.w.sst_received(&n->s.w, &state, NULL, 0) == WSREP_OK);
    fake_write_set(&n->f, -1, WHOLE, true, 1, "a", 1);
    server_await_applied(&n->s, 1);
    CHECK(n->s.applied[0] == 121);
    CHECK(n->s.w.sst_received(&n->s.w, &state, NULL, 0) == WSREP_CONN_FAIL);

    donate(n, 121);
    fake_event(&n->f, FRAME_SYNCED, NULL, 0);
    server_await_synced(&n->s, 1);
    CHECK(n->s.donate_count == 1);
    CHECK(n->s.w.sst_sent(&n->s.w, &state, 0) == WSREP_OK);
    node_end(n);
}

static int hello_flags(struct fake *f) {
    pthread_mutex_lock(&f->lock);
    const int flags = f->hello_flags;
    pthread_mutex_unlock(&f->lock);
    return flags;
}

static void hold_transfers(struct fake *f, bool hold) {
    pthread_mutex_lock(&f->lock);
    f->hold_transfers = hold;
    pthread_mutex_unlock(&f->lock);
}

static struct node *node_without_data(const char *options) {
    struct node *n = calloc(1, sizeof *n);
    fake_start(&n->f);
    n->f.connect_snapshot = true;
    server_start(&n->s, &n->f, options);
    server_connect(&n->s);
    server_receive(&n->s, 2);
    fake_await_count(&n->f, FRAME_SST_REQUEST, 1);
    return n;
}

static void goes_on_behind_the_snapshot(struct node *n) {
    fake_write_set(&n->f, -1, WHOLE, true, 1, "a", 1);
    server_await_applied(&n->s, 1);
    CHECK(n->s.applied[0] == 121);
    CHECK(n->s.connected_count == 1 && n->s.sst_count == 1 && n->s.view_count == 0);
}

// The server waits, and is not asked a second time, nor connected: its answer is what the new sidecar gets.
static void another_sidecar_goes_on_with_the_wait(void) {
    struct node *n = node_without_data("");
    CHECK(hello_flags(&n->f) == 0);
    for (int sidecar = 2; sidecar <= 3; sidecar++) {
        fake_drop(&n->f, true);
        fake_await_sessions(&n->f, sidecar);
        CHECK(hello_flags(&n->f) == FRAME_HELLO_AWAITS_SNAPSHOT && n->f.hello_received == -1);
        fake_await_count(&n->f, FRAME_SST_REQUEST, sidecar);
    }
    const wsrep_gtid_t state = {.uuid = n->f.group, .seqno = 120};
    n->f.seqno = 120;
    CHECK(n->s.w.sst_received(&n->s.w, &state, NULL, 0) == WSREP_OK);
    goes_on_behind_the_snapshot(n);
    n->f.connect_snapshot = false;
    fake_drop(&n->f, true);
    fake_await_sessions(&n->f, 4);
    CHECK(hello_flags(&n->f) == 0 && n->f.hello_received == 121);
    node_end(n);
}

static void *received_main(void *arg) {
    struct node *n = arg;
    const wsrep_gtid_t state = {.uuid = n->f.group, .seqno = 120};
    CHECK(n->s.w.sst_received(&n->s.w, &state, NULL, 0) == WSREP_OK);
    return NULL;
}

static void another_sidecar_hears_that_the_snapshot_came(void) {
    struct node *n = node_without_data("");
    n->f.seqno = 120;
    hold_transfers(&n->f, true);
    pthread_t script;
    pthread_create(&script, NULL, received_main, n);
    fake_await_count(&n->f, FRAME_SST_RECEIVED, 1);
    hold_transfers(&n->f, false);
    fake_drop(&n->f, true);
    pthread_join(script, NULL);
    fake_await_count(&n->f, FRAME_SST_RECEIVED, 2);
    CHECK(n->f.hello_received == 120);
    CHECK(hello_flags(&n->f) == FRAME_HELLO_AWAITS_SNAPSHOT);
    goes_on_behind_the_snapshot(n);
    node_end(n);
}

// It was in no primary view, and is in the middle of its start: the loss of the sidecar is nothing to it.
static void a_server_that_waits_is_told_of_no_loss(void) {
    struct node *n = node_without_data("carillon.sidecar_grace=PT0.05S");
    struct provider *p = n->s.w.ctx;
    fake_drop(&n->f, false);
    while (atomic_load(&p->primary)) {
        sched_yield();
    }
    fake_accept(&n->f);
    fake_await_count(&n->f, FRAME_SST_REQUEST, 2);
    const wsrep_gtid_t state = {.uuid = n->f.group, .seqno = 120};
    n->f.seqno = 120;
    CHECK(n->s.w.sst_received(&n->s.w, &state, NULL, 0) == WSREP_OK);
    goes_on_behind_the_snapshot(n);
    node_end(n);
}

// A snapshot, and says for which request.
static bool gives(struct fake *f) {
    const uint32_t flags = (uint32_t)hello_flags(f);
    return (flags & FRAME_HELLO_GIVES_SNAPSHOT) && flags >> FRAME_HELLO_MARK_SHIFT != 0;
}

static void *sent_main(void *arg) {
    struct node *n = arg;
    const wsrep_gtid_t state = {.uuid = n->f.group, .seqno = 101};
    CHECK(n->s.w.sst_sent(&n->s.w, &state, -5) == WSREP_OK);
    return NULL;
}

static void another_sidecar_hears_that_a_snapshot_is_given(void) {
    struct node *n = node_begin("carillon.sidecar_grace=PT20S", 1);
    server_await_synced(&n->s, 1);
    donate(n, 101);
    server_await_donations(&n->s, 1);
    fake_drop(&n->f, true);
    fake_await_sessions(&n->f, 2);
    CHECK(gives(&n->f));
    fake_await_count(&n->f, FRAME_CONNECT, 2);
    hold_transfers(&n->f, true);
    pthread_t script;
    pthread_create(&script, NULL, sent_main, n);
    fake_await_count(&n->f, FRAME_SST_SENT, 1);
    hold_transfers(&n->f, false);
    fake_drop(&n->f, true);
    pthread_join(script, NULL);
    fake_await_count(&n->f, FRAME_SST_SENT, 2);
    CHECK(gives(&n->f));
    fake_drop(&n->f, true);
    fake_await_sessions(&n->f, 4);
    CHECK(hello_flags(&n->f) == 0);
    node_end(n);
}

static void a_sidecar_that_starts_slowly_hears_that_the_donation_has_ended(void) {
    struct node *n = node_begin("carillon.sidecar_grace=PT0.5S", 1);
    server_await_synced(&n->s, 1);
    donate(n, 101);
    server_await_donations(&n->s, 1);
    fake_drop(&n->f, false);
    fake_hang_at_hello(&n->f);
    const wsrep_gtid_t state = {.uuid = n->f.group, .seqno = 101};
    CHECK(n->s.w.sst_sent(&n->s.w, &state, -EINVAL) == WSREP_CONN_FAIL);
    fake_hang(&n->f, false);
    fake_await_count(&n->f, FRAME_SST_SENT, 1);
    CHECK(gives(&n->f));
    fake_drop(&n->f, true);
    fake_await_sessions(&n->f, 3);
    CHECK(hello_flags(&n->f) == 0);
    node_end(n);
}

// What happens in `scenario` ends its process.
static void ends_the_server(void (*scenario)(struct node *n), int wanted) {
    const pid_t child = fork();
    CHECK(child >= 0);
    if (child == 0) {
        sigset_t signals; // as in a server that starts
        CHECK(sigemptyset(&signals) == 0 && sigaddset(&signals, SIGTERM) == 0 && pthread_sigmask(SIG_BLOCK, &signals, NULL) == 0);
        struct node *n = calloc(1, sizeof *n);
        fake_start(&n->f);
        n->f.connect_snapshot = true;
        server_start(&n->s, &n->f, "");
        server_connect(&n->s);
        CHECK(unlink(n->f.path) == 0 && rmdir(n->f.dir) == 0); // nobody is left to do it
        scenario(n);
        server_join_receivers(&n->s);
        abort(); // it went on
    }
    int status;
    CHECK(waitpid(child, &status, 0) == child);
    CHECK(WIFEXITED(status) && WEXITSTATUS(status) == wanted);
}

static void nobody_gives(struct node *n) {
    server_receive(&n->s, 1);
    fake_await_count(&n->f, FRAME_SST_REQUEST, 1);
    struct frame_out out;
    frame_begin(&out, 0, 0);
    frame_put_str(&out, "no donor", 8);
    fake_event(&n->f, FRAME_INCONSISTENT, out.bytes + FRAME_HEADER_LENGTH, out.length - FRAME_HEADER_LENGTH);
    frame_out_free(&out);
}

// Its signals wait until it has started, which it never will.
static void told_to_end(struct node *n) {
    server_receive(&n->s, 1);
    fake_await_count(&n->f, FRAME_SST_REQUEST, 1);
    CHECK(kill(getpid(), SIGTERM) == 0);
}

// The group has let it in, and nobody has told it of a view yet.
static void told_to_end_before_a_view(struct node *n) {
    (void)n;
    CHECK(kill(getpid(), SIGTERM) == 0);
    for (;;) {
        pause();
    }
}

// After the first failure the process would start anew.
static void own_script_fails(struct node *n) {
    CHECK(setenv("CARILLON_REJECTED_SNAPSHOTS", "1", 1) == 0);
    server_receive(&n->s, 1);
    fake_await_count(&n->f, FRAME_SST_REQUEST, 1);
    const wsrep_gtid_t none = {.seqno = WSREP_SEQNO_UNDEFINED};
    n->s.w.sst_received(&n->s.w, &none, NULL, -EPIPE);
}

static void cannot_prepare(struct node *n) {
    n->s.refuse_snapshot = true;
    server_receive(&n->s, 1);
}

static void *commit_main(void *arg) {
    struct certify_call *c = arg;
    trx_commit(c->s, &c->handle, &c->meta);
    return NULL;
}

static int donations(struct server *s) {
    pthread_mutex_lock(&s->lock);
    const int count = s->donate_count;
    pthread_mutex_unlock(&s->lock);
    return count;
}

static void await_commit_waits(struct provider *p) {
    for (bool waits = false; !waits; sched_yield()) {
        pthread_mutex_lock(&p->commit.lock);
        waits = p->commit.first != NULL;
        pthread_mutex_unlock(&p->commit.lock);
    }
}

// A dump made within the call-back is neither short of what comes before its position nor has it anything from behind.
static void nothing_moves_under_a_donation(void) {
    struct node *n = node_begin("", 1);
    server_await_synced(&n->s, 1);
    wsrep_t *w = &n->s.w;
    struct provider *p = w->ctx;
    struct certify_call before = {.s = &n->s}, behind = {.s = &n->s};
    trx_keys(&n->s, &before.handle, 1, "a");
    CHECK(trx_certify(&n->s, &before.handle, &before.meta) == WSREP_OK && before.meta.gtid.seqno == 102);
    n->s.hold_donation = true;
    donate(n, 102);
    server_await_paused(&n->s);
    CHECK(donations(&n->s) == 0);
    trx_keys(&n->s, &behind.handle, 2, "b");
    CHECK(trx_certify(&n->s, &behind.handle, &behind.meta) == WSREP_OK && behind.meta.gtid.seqno == 103);
    trx_commit(&n->s, &before.handle, &before.meta);
    server_await_donations(&n->s, 1);
    CHECK(n->s.donated_at == 102);
    pthread_t client;
    pthread_create(&client, NULL, commit_main, &behind);
    await_commit_waits(p);
    wsrep_gtid_t last;
    CHECK(w->last_committed_id(w, &last) == WSREP_OK && last.seqno == 102);
    server_let_donation_go(&n->s);
    pthread_join(client, NULL);
    CHECK(w->last_committed_id(w, &last) == WSREP_OK && last.seqno == 103);
    node_end(n);
}

// Servers from 11.6 on make it when the call has returned.
static void nothing_moves_under_a_dump_that_outlives_the_call(void) {
    static const char request[] = "mysqldump\0" "127.0.0.1:3306";
    struct node *n = node_begin("", 1);
    server_await_synced(&n->s, 1);
    wsrep_t *w = &n->s.w;
    struct provider *p = w->ctx;
    node_donate(n, 101, request, sizeof request);
    server_await_donations(&n->s, 1);
    struct certify_call behind = {.s = &n->s};
    trx_keys(&n->s, &behind.handle, 1, "a");
    CHECK(trx_certify(&n->s, &behind.handle, &behind.meta) == WSREP_OK && behind.meta.gtid.seqno == 102);
    pthread_t client;
    pthread_create(&client, NULL, commit_main, &behind);
    await_commit_waits(p);
    wsrep_gtid_t last;
    CHECK(w->last_committed_id(w, &last) == WSREP_OK && last.seqno == 101);
    const wsrep_gtid_t state = {.uuid = n->f.group, .seqno = 101};
    CHECK(w->sst_sent(w, &state, 0) == WSREP_OK);
    pthread_join(client, NULL);
    CHECK(w->last_committed_id(w, &last) == WSREP_OK && last.seqno == 102);
    node_end(n);
}

// Nodes talk in the clear unless told otherwise, and some servers give the request to a shell as it is.
static void gives_nothing_to_who_speaks_to_the_shell(void) {
    static const char *const bad[] = {"rsync\0host:4444/$(id)", "rsync\0host:4444/x;id", "rsync`id`\0host", "rsync\0a'b:secret@host:4444"};
    static const char good[] = "rsync\0Our Node (2):secret@[fe80::1%eth0]:4444/rsync_sst";
    struct node *n = node_begin("", 1);
    server_await_synced(&n->s, 1);
    for (int i = 0; i < 4; i++) {
        node_donate(n, 101, bad[i], strlen(bad[i]) + 1 + strlen(bad[i] + strlen(bad[i]) + 1));
        fake_await_count(&n->f, FRAME_SST_SENT, i + 1);
    }
    CHECK(donations(&n->s) == 0);
    node_donate(n, 101, good, sizeof good);
    server_await_donations(&n->s, 1);
    char name[] = "n1`id`\n $x \xc3\xa4 [::1]:3306";
    CHECK(shell_is_guarded("10.11.19-MariaDB-0+deb12u1-log") && shell_is_guarded("11.4.12-MariaDB") && shell_is_guarded("13.0.1-MariaDB"));
    CHECK(!shell_is_guarded("10.11.17-MariaDB") && !shell_is_guarded("11.5.9-MariaDB") && !shell_is_guarded("8.0.33"));
    CHECK(!shell_is_guarded("MariaDB") && !shell_is_guarded(NULL));
    shell_disarm(name);
    CHECK(strcmp(name, "n1_id____x_\xc3\xa4_[::1]:3306") == 0);
    node_end(n);
}

// A script that outlives the membership in which it was asked for must not be taken for that of the next.
static void gives_one_snapshot_at_a_time(void) {
    struct node *n = node_begin("", 1);
    const wsrep_gtid_t state = {.uuid = n->f.group, .seqno = 101};
    wsrep_t *w = &n->s.w;
    server_await_synced(&n->s, 1);
    donate(n, 101);
    server_await_donations(&n->s, 1);
    CHECK(w->disconnect(w) == WSREP_OK);
    server_join_receivers(&n->s);
    server_connect(&n->s);
    server_receive(&n->s, 1);
    server_await_synced(&n->s, 2);
    donate(n, 101);
    fake_await_count(&n->f, FRAME_SST_SENT, 1); // refused
    CHECK(w->sst_sent(w, &state, 0) == WSREP_CONN_FAIL);
    donate(n, 101);
    server_await_donations(&n->s, 2);
    CHECK(w->sst_sent(w, &state, 0) == WSREP_OK);
    fake_await_count(&n->f, FRAME_SST_SENT, 2);
    pthread_mutex_lock(&n->f.lock);
    CHECK(n->f.counts[FRAME_SST_SENT] == 2);
    pthread_mutex_unlock(&n->f.lock);
    CHECK(donations(&n->s) == 2);
    node_end(n);
}

int main(void) {
    ends_the_server(nobody_gives, EXIT_FAILURE);
    ends_the_server(told_to_end, EXIT_SUCCESS);
    ends_the_server(told_to_end_before_a_view, EXIT_SUCCESS);
    ends_the_server(own_script_fails, EXIT_FAILURE);
    ends_the_server(cannot_prepare, EXIT_FAILURE);
    snapshot();
    another_sidecar_goes_on_with_the_wait();
    another_sidecar_hears_that_the_snapshot_came();
    a_server_that_waits_is_told_of_no_loss();
    another_sidecar_hears_that_a_snapshot_is_given();
    a_sidecar_that_starts_slowly_hears_that_the_donation_has_ended();
    nothing_moves_under_a_donation();
    nothing_moves_under_a_dump_that_outlives_the_call();
    gives_nothing_to_who_speaks_to_the_shell();
    gives_one_snapshot_at_a_time();
    puts("sst: ok");
    return 0;
}
