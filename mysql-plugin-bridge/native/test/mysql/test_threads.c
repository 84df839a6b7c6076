// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

// The whole plugin between a fake server and a fake sidecar: clients, appliers and turns at once.
#include "samples.h"

#include "base/frames.h"
#include "mysql/admission/turns.h"
#include "mysql/apply/apply.h"
#include "mysql/commit/commit_list.h"
#include "mysql/commit/commits.h"
#include "mysql/commit/ddl_outcome.h"
#include "write_set/write_set.h"

#include <sys/wait.h>

enum { CLIENTS = 4, ROUNDS = 40, COMMAND = 3 };

struct client {
    THD thread;
    const char *change;
    pthread_t runner;
    _Atomic bool has_begun;
    _Atomic bool has_returned;
};

static struct fake sidecar;

static int64_t applied(void) { return monitor_reached(&node_provider()->apply); }

static int64_t ordered(void) {
    pthread_mutex_lock(&sidecar.lock);
    const int64_t seqno = sidecar.seqno;
    pthread_mutex_unlock(&sidecar.lock);
    return seqno;
}

static int64_t last_seen(void) {
    pthread_mutex_lock(&sidecar.lock);
    const int64_t seqno = (int64_t)get_u64(sidecar.last_ws + WS_LAST_SEEN_OFFSET);
    pthread_mutex_unlock(&sidecar.lock);
    return seqno;
}

static void let_conflict(bool conflict) {
    pthread_mutex_lock(&sidecar.lock);
    sidecar.conflict = conflict;
    pthread_mutex_unlock(&sidecar.lock);
}

static int64_t deliver(struct text *events) {
    const int64_t seqno = fake_write_set(&sidecar, -1, WSREP_FLAG_TRX_START | WSREP_FLAG_TRX_END, true, 1, events->at, events->length);
    text_free(events);
    return seqno;
}

static int64_t other_node_writes(const char *change) {
    struct text events = {0};
    add_change(&events, change);
    return deliver(&events);
}

static int64_t other_node_turns(bool begins, const char *table) {
    struct text events = {0};
    add_turn(&events, begins, 1, table);
    return deliver(&events);
}

// Up to the return of before_commit.
static void *prepare(void *context) {
    struct client *client = context;
    struct text events = {0};
    add_change(&events, client->change);
    client_begin(&client->thread, bytes_of(&events));
    client->has_begun = true;
    CHECK(commits_before(&client->thread.observed) == 0);
    free(client->thread.transaction.piece);
    text_free(&events);
    client->has_returned = true;
    return NULL;
}

static void begin(struct client *client, const char *change, void *(*work)(void *)) {
    client->change = change;
    client->has_begun = client->has_returned = false;
    CHECK(pthread_create(&client->runner, NULL, work, client) == 0);
    AWAIT(client->has_begun);
}

// The calling thread leads the group commit. Gives the seqno; or the client's error, negated.
static int64_t finish(struct client *client) {
    AWAIT(client->has_returned);
    pthread_join(client->runner, NULL);
    THD *thread = &client->thread;
    CHECK(commits_include(thread->observed.thread_id) == !thread->error && thread->outcome.rolls_back == (thread->error != 0));
    if (thread->error) {
        client_resume(thread);
        CHECK(!thread->outcome.has_gtid && commits_rolled_back(&thread->observed) == 0);
        return -(int64_t)thread->error;
    }
    CHECK(applied() < thread->outcome.number); // it counts as committed only once it is
    client_commit(thread);
    CHECK(commits_after(&thread->observed) == 0 && !commits_include(thread->observed.thread_id));
    return thread->outcome.number;
}

static int64_t commit(const char *change) {
    struct client client;
    begin(&client, change, prepare);
    return finish(&client);
}

static void commits_and_refusals(void) {
    CHECK(commit("+t 1|a") == 102);
    AWAIT(applied() == 102);
    CHECK(commit("INSERT INTO t VALUES (2, 'a')") == -ER_NOT_SUPPORTED_YET && ordered() == 102);
    CHECK(commit("-owner 1|1") == 103); // a cascade, which seldom gets past the definitions of all_at_once
    AWAIT(applied() == 103);
}

static void commits_keep_the_order(void) {
    script_hold("BINLOG map*");
    const int64_t earlier = other_node_writes("+t 7|a");
    AWAIT(statements_held() == 1);
    struct client client;
    begin(&client, "+t 8|a", prepare);
    AWAIT(client.thread.has_released_read_locks || client.thread.asked_if_killed > 1); // it waits with its verdict, or before that
    CHECK(!client.has_returned && applied() == earlier - 1);
    script_hold(NULL);
    AWAIT(client.has_returned);
    CHECK(executed_by(earlier) && finish(&client) == earlier + 1);

    script_hold("BINLOG map t*");
    const int64_t first = other_node_writes("+t 9|a");
    AWAIT(statements_held() == 1);
    struct text independent = {0};
    add_change(&independent, "+parent 9|9");
    const int64_t second =
        fake_write_set(&sidecar, first - 1, WSREP_FLAG_TRX_START | WSREP_FLAG_TRX_END, true, 1, independent.at, independent.length);
    text_free(&independent);
    const uint64_t waits = node_provider()->commit.precursor->waits;
    AWAIT(node_provider()->commit.precursor->waits > waits + 1);
    CHECK(!executed_by(second) && applied() == first - 1);
    script_hold(NULL);
    AWAIT(applied() == second);
}

// Without the order. The applier may be waiting for a lock of that very client.
static void verdict_waits_for_nobody(void) {
    script_hold("BINLOG map*");
    const int64_t earlier = other_node_writes("+t 2|a");
    AWAIT(statements_held() == 1);
    CHECK(commit("+t 3|a") == earlier + 1);
    let_conflict(true);
    CHECK(commit("+t 2|b") == -ER_LOCK_DEADLOCK && last_seen() == earlier - 1);
    let_conflict(false);
    CHECK(applied() == earlier - 1 && !executed_by(earlier));
    script_hold(NULL);
    AWAIT(applied() == earlier + 2);
    CHECK(appliers_include(executed_by(earlier)) && appliers_include(executed_by(earlier + 2)));
    script_hold("BINLOG map*"); // the rows of a write set that has lost would wait here for ever
    let_conflict(true);
    CHECK(commit("+t 2|b") == -ER_LOCK_DEADLOCK);
    let_conflict(false);
    AWAIT(applied() == ordered());
    script_hold(NULL);
}

static void appliers_try_again(void) {
    script_error("BINLOG map*", ER_SESSION_WAS_KILLED);
    script_error("BINLOG map*", ER_LOCK_DEADLOCK);
    ran(NULL);
    const int64_t seqno = other_node_writes("+t 4|a");
    AWAIT(applied() == seqno);
    CHECK(executed_by(seqno) && ran("*BINLOG map t*ROLLBACK*BINLOG map t*BINLOG format*BINLOG map t*COMMIT*"));
}

static void *define(void *context) {
    struct client *client = context;
    struct text names = {0};
    text_add(&names, "d\0t", 4);
    client_begin(&client->thread, (struct bytes){0});
    client->has_begun = true;
    turn_take(&client->thread, COMMAND, &names);
    text_free(&names);
    prepare(client);
    ddl_outcome_forget(); // as the end of the statement does
    return NULL;
}

static void writers_wait_for_a_turn(void) {
    const int64_t turn = other_node_turns(true, "parent");
    AWAIT(applied() == turn);
    struct client waits;
    struct client gives_up;
    begin(&waits, "+parent 1|1", prepare);
    begin(&gives_up, "+child 1|1", prepare);
    AWAIT(waits.thread.asked_if_killed > 1);
    gives_up.thread.is_killed = true;
    CHECK(finish(&gives_up) == -ER_QUERY_INTERRUPTED && commit("+t 5|a") == turn + 1);
    const int64_t end = other_node_turns(false, NULL);
    CHECK(finish(&waits) == end + 1);

    const int64_t deserted = other_node_turns(true, "t");
    AWAIT(applied() == deserted);
    struct client defines;
    begin(&defines, "ALTER TABLE t FORCE", define);
    AWAIT(applied() == deserted + 1);
    const int asked = defines.thread.asked_if_killed;
    AWAIT(defines.thread.asked_if_killed > asked + 1); // it has seen that its turn is the second
    CHECK(turns_hold("d", "t") && !turns_hold("d", "parent"));
    CHECK(other_node_turns(false, NULL) == deserted + 2 && finish(&defines) == deserted + 3);
    CHECK(!turns_hold("d", "t")); // its own turn holds up nobody here
    turn_end(&defines.thread, COMMAND + 1);
    CHECK(ordered() == deserted + 3);
    turn_end(&defines.thread, COMMAND);
    CHECK(ordered() == deserted + 4);
}

// Definitions of both nodes empty the catalog while clients hold its tables.
static void all_at_once(void) {
    static const char *const changes[CLIENTS] = {"ALTER TABLE t FORCE", "+t 1|a", "-owner 1|1", "+detail 1|1"};
    struct client clients[CLIENTS];
    for (int round = 0; round < ROUNDS; round++) {
        other_node_turns(true, "item");
        for (int i = 0; i < CLIENTS; i++) {
            begin(&clients[i], changes[i], i == 0 ? define : prepare);
        }
        other_node_writes("alter table item force");
        other_node_turns(false, NULL);
        for (int open = CLIENTS, i = 0; open > 0; i = (i + 1) % CLIENTS) {
            AWAIT(clients[0].has_returned || clients[1].has_returned || clients[2].has_returned || clients[3].has_returned);
            if (clients[i].has_returned) {
                // A cascade fails where a definition may have given it another table meanwhile.
                CHECK(finish(&clients[i]) > 0 || (*changes[i] == '-' && clients[i].thread.error == ER_LOCK_DEADLOCK));
                clients[i].has_returned = false;
                open--;
            }
        }
        turn_end(&clients[0].thread, ANY_COMMAND);
    }
    AWAIT(applied() == ordered());
}

static void without_a_majority(void) {
    const int64_t turn = other_node_turns(true, "t");
    AWAIT(applied() == turn);
    fake_view(&sidecar, WSREP_VIEW_NON_PRIMARY, 0, WSREP_SEQNO_UNDEFINED);
    AWAIT(!node_is_ready() && !turns_hold("d", "t"));
    CHECK(commit("+t 6|a") == -ER_UNKNOWN_COM_ERROR && ordered() == turn);
}

// No applier hears of it.
static void skip_a_seqno(void) {
    uint8_t seqno[8];
    pthread_mutex_lock(&sidecar.lock);
    put_u64(seqno, (uint64_t)++sidecar.seqno);
    fake_send_event(&sidecar, FRAME_SKIP, seqno, sizeof seqno);
    pthread_mutex_unlock(&sidecar.lock);
}

static void run_node(bool keeps_order) {
    fake_server_start();
    settings.preserve_commit_order = keeps_order;
    schema_script();
    cluster_start(&sidecar);
    commits_and_refusals();
    (keeps_order ? commits_keep_the_order : verdict_waits_for_nobody)();
    appliers_try_again();
    writers_wait_for_a_turn();
    skip_a_seqno();
    all_at_once();
    without_a_majority();
    const int64_t last = ordered();
    for (int64_t seqno = 101; seqno <= last; seqno++) {
        AWAIT(executed_by(seqno)); // each seqno is a GTID
    }
    cluster_stop(&sidecar);
    CHECK(!executed_by(last + 1));
}

// The plugin starts once in a process.
int main(void) {
    const pid_t child = fork();
    run_node(child == 0);
    if (child == 0) {
        return 0;
    }
    int status = -1;
    CHECK(waitpid(child, &status, 0) == child && status == 0);
    puts("threads: ok");
    return 0;
}
