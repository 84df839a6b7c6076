// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

// Who has the turn waits for a metadata lock of a client. This program exports what a server does of its threads and locks: a thread of it
// waits for at most two others.
#include "mariadb/server_locks.h"
#include "mock_server.h"
#include "order/feed.h"
#include "wsrep/watch.h"

#include <sched.h>

static const uint32_t WHOLE = WSREP_FLAG_TRX_START | WSREP_FLAG_TRX_END;

struct thread {
    unsigned long id;
    const char *query;
    _Atomic int killed;
    _Atomic(struct thread *) waits_for;
    _Atomic(struct thread *) and_for;
    char locks[8];
};

struct visitor {
    const struct {
        bool (*enter_node)(struct visitor *visitor, void *locks);
        void (*leave_node)(struct visitor *visitor, void *locks);
        bool (*inspect_edge)(struct visitor *visitor, void *locks);
    } *methods;
};

static _Thread_local struct thread *current;
static _Atomic int searches;
static struct thread applier = {.id = 2, .query = "/* a */ ALTER\nUSER bob IDENTIFIED BY 'secret'"};
static struct thread fragments = {.id = 3, .query = ""}; // of another node's streaming transaction; they have a thread object of their own
static struct thread purge = {.query = ""}; // the server's own threads are no connections
static struct thread first = {.id = 12, .query = "ALTER TABLE t ADD x INT"};
static struct thread client = {.id = 11, .query = "CREATE VIEW `v 1` AS SELECT 1"};

EXPORT void *_current_thd(void);
EXPORT void *thd_mdl_context(struct thread *thread);
EXPORT unsigned long thd_get_thread_id(const struct thread *thread);
EXPORT int thd_current_command(const struct thread *thread);
EXPORT size_t thd_query_safe(struct thread *thread, char *text, size_t size);
EXPORT void wsrep_thd_kill_LOCK(const struct thread *thread);
EXPORT void wsrep_thd_kill_UNLOCK(const struct thread *thread);
EXPORT void wsrep_thd_LOCK(const struct thread *thread);
EXPORT void wsrep_thd_UNLOCK(const struct thread *thread);
EXPORT char wsrep_thd_bf_abort(struct thread *winner, struct thread *victim, char signal);
EXPORT void _ZN3THD14awake_no_mutexE12killed_state(struct thread *thread, int how);
EXPORT void *_Z17find_thread_by_idxb(long long id, bool by_query);
EXPORT void _ZN11MDL_context27release_transactional_locksEP3THD(void *locks, struct thread *thread);
EXPORT bool _ZN11MDL_context14visit_subgraphEP26MDL_wait_for_graph_visitor(void *locks, struct visitor *visitor);
EXPORT int _Z11mdl_iteratePFiP10MDL_ticketPvbES1_(int (*visit)(void *ticket, void *argument, bool granted), void *argument);
EXPORT bool _ZN10MDL_ticket14accept_visitorEP26MDL_wait_for_graph_visitor(struct thread *ticket, struct visitor *visitor);
EXPORT long long wsrep_thd_trx_seqno(const struct thread *thread);
EXPORT void _ZN26Deadlock_detection_visitor10enter_nodeEP11MDL_context(void);
EXPORT void _ZN26Deadlock_detection_visitor10leave_nodeEP11MDL_context(void);
EXPORT void _ZN26Deadlock_detection_visitor12inspect_edgeEP11MDL_context(void);

void *_current_thd(void) { return current ? current : &applier; } // whoever is no client here is in recv()
void *thd_mdl_context(struct thread *thread) { return thread->locks; }
unsigned long thd_get_thread_id(const struct thread *thread) { return thread->id; }
int thd_current_command(const struct thread *thread) { return thread->query ? 3 : 0; }
size_t thd_query_safe(struct thread *thread, char *text, size_t size) { return (size_t)snprintf(text, size, "%s", thread->query); }
void wsrep_thd_kill_LOCK(const struct thread *thread) { CHECK(thread); }
void wsrep_thd_kill_UNLOCK(const struct thread *thread) { CHECK(thread); }
void wsrep_thd_LOCK(const struct thread *thread) { CHECK(thread); }
void wsrep_thd_UNLOCK(const struct thread *thread) { CHECK(thread); }
char wsrep_thd_bf_abort(struct thread *winner, struct thread *victim, char signal) { return winner && victim && signal; }
void _ZN3THD14awake_no_mutexE12killed_state(struct thread *thread, int how) { atomic_store(&thread->killed, how); }
void *_Z17find_thread_by_idxb(long long id, bool by_query) { return !by_query && id == 11 ? &client : NULL; }
void _ZN11MDL_context27release_transactional_locksEP3THD(void *locks, struct thread *thread) { CHECK(locks == thread->locks); }
void _ZN26Deadlock_detection_visitor10enter_nodeEP11MDL_context(void) {}
void _ZN26Deadlock_detection_visitor10leave_nodeEP11MDL_context(void) {}
void _ZN26Deadlock_detection_visitor12inspect_edgeEP11MDL_context(void) {}
EXPORT void *_ZTV26Deadlock_detection_visitor[5];
void *_ZTV26Deadlock_detection_visitor[5];

bool _ZN11MDL_context14visit_subgraphEP26MDL_wait_for_graph_visitor(void *locks, struct visitor *visitor) {
    struct thread *thread = (struct thread *)((char *)locks - offsetof(struct thread, locks));
    atomic_fetch_add(&searches, 1);
    struct thread *const others[] = {atomic_load(&thread->waits_for), atomic_load(&thread->and_for)};
    if (!others[0]) {
        return false;
    }
    bool ended = visitor->methods->enter_node(visitor, locks);
    for (int i = 0; i < 2 && others[i] && !ended; i++) {
        ended = visitor->methods->inspect_edge(visitor, others[i]->locks) ||
                _ZN11MDL_context14visit_subgraphEP26MDL_wait_for_graph_visitor(others[i]->locks, visitor);
    }
    visitor->methods->leave_node(visitor, locks);
    return ended;
}

int _Z11mdl_iteratePFiP10MDL_ticketPvbES1_(int (*visit)(void *ticket, void *argument, bool granted), void *argument) {
    return visit(&client, argument, true) || (atomic_load(&first.waits_for) && visit(&first, argument, false)) ||
           (atomic_load(&fragments.waits_for) && visit(&fragments, argument, false));
}

bool _ZN10MDL_ticket14accept_visitorEP26MDL_wait_for_graph_visitor(struct thread *ticket, struct visitor *visitor) {
    return _ZN11MDL_context14visit_subgraphEP26MDL_wait_for_graph_visitor(ticket->locks, visitor);
}

long long wsrep_thd_trx_seqno(const struct thread *thread) { return thread == &fragments ? 102 : -1; }

struct statement {
    struct server *s;
    struct thread *by;
    bool keeps; // its locks
    wsrep_trx_meta_t meta;
    wsrep_status_t status;
    pthread_t thread;
};

static void *execute(void *arg) {
    struct statement *t = arg;
    current = t->by;
    const wsrep_buf_t action = {"CREATE VIEW", 11};
    t->status = t->s->w.to_execute_start(&t->s->w, current->id, NULL, 0, &action, 1, WHOLE, &t->meta);
    if (!t->keeps) {
        atomic_store(&applier.waits_for, NULL); // it gives its locks back, with an error or at its end
        atomic_store(&fragments.waits_for, NULL);
        server_hold(t->s, -2);
    }
    if (t->status == WSREP_OK) {
        CHECK(t->s->w.to_execute_end(&t->s->w, current->id, NULL) == WSREP_OK);
    }
    return NULL;
}

// The `number`th of this node, which waits for its turn at `seqno`.
static void await_behind(struct statement *t, struct node *n, int number, int64_t seqno) {
    n->f.hold = true;
    CHECK(pthread_create(&t->thread, NULL, execute, t) == 0);
    fake_await_held(&n->f, number);
    CHECK(fake_verdict(&n->f, n->f.held[number - 1], false) == seqno);
}

// An applier has 102, a client's statement stands at 103, and another write set behind both.
static struct node *begin(struct statement *t, int receivers) {
    struct node *n = node_begin("", receivers);
    server_await_synced(&n->s, 1);
    server_hold(&n->s, 102);
    CHECK(fake_write_set(&n->f, 101, WHOLE | WSREP_FLAG_ISOLATION, true, 9, "x", 1) == 102);
    server_await_entered(&n->s, 1);
    *t = (struct statement){.s = &n->s, .by = &client};
    await_behind(t, n, 1, 103);
    CHECK(fake_write_set(&n->f, 101, WHOLE, true, 10, "yz", 2) == 104);
    return n;
}

static void await_searches(int more) {
    for (const int until = atomic_load(&searches) + more; atomic_load(&searches) < until; sched_yield()) {
    }
}

static void a_statement_gives_way_and_is_applied_in_its_turn(struct thread *waiter, int receivers) {
    struct statement t;
    atomic_store(&waiter->waits_for, &client);
    struct node *n = begin(&t, receivers);
    pthread_join(t.thread, NULL);
    CHECK(t.status == WSREP_TRX_FAIL && t.meta.gtid.seqno == -1);
    server_await_applied(&n->s, 3);
    CHECK(n->s.applied[0] == 102 && n->s.applied[1] == 103 && n->s.applied[2] == 104);
    CHECK(n->s.applied_flags[1] == (WHOLE | WSREP_FLAG_ISOLATION) && n->s.applied_length[1] == 11);
    node_end(n);
}

static void await_popped(struct feed *feed, int64_t seqno) {
    for (int64_t popped = -1; popped < seqno; sched_yield()) {
        pthread_mutex_lock(&feed->lock);
        popped = feed->popped;
        pthread_mutex_unlock(&feed->lock);
    }
}

// The statement of one client has the turn and needs a lock of another one's. All appliers wait for both, each with a write set that
// depends on neither, or to give a snapshot; and one is needed for the statement that gives way. Where there is another one it is asked to
// leave with that, and does.
static void an_applier_is_left_for_who_gives_way(int appliers, bool donates) {
    struct node *n = node_begin("", appliers);
    n->s.exit_seqno = appliers > 1 ? 103 : -2;
    server_await_synced(&n->s, 1);
    wsrep_t *w = &n->s.w;
    current = &first;
    wsrep_trx_meta_t meta;
    const wsrep_buf_t action = {"ALTER TABLE", 11};
    CHECK(w->to_execute_start(w, first.id, NULL, 0, &action, 1, WHOLE, &meta) == WSREP_OK && meta.gtid.seqno == 102);
    struct statement t = {.s = &n->s, .by = &client};
    await_behind(&t, n, 1, 103);
    if (donates) {
        node_donate(n, 103, "rsync", 5);
        server_await_paused(&n->s);
    } else {
        for (int i = 1; i <= appliers; i++) {
            CHECK(fake_write_set(&n->f, 101, WHOLE, true, 10, "yz", 2) == 103 + i);
        }
        await_popped(((struct provider *)w->ctx)->feed, 103 + appliers);
    }
    atomic_store(&first.waits_for, &client);
    pthread_join(t.thread, NULL);
    CHECK(t.status == WSREP_TRX_FAIL);
    atomic_store(&first.waits_for, NULL);
    CHECK(w->to_execute_end(w, first.id, NULL) == WSREP_OK);
    server_await_applied(&n->s, donates ? 1 : 1 + appliers);
    CHECK(n->s.applied[0] == 103 && (donates || n->s.applied[1] == 104));
    server_await_receivers(&n->s, 1);
    if (donates) {
        server_await_donations(&n->s, 1);
        CHECK(n->s.donated_at == 103);
    }
    current = NULL;
    node_end(n);
}

// So has a client whose transaction is applied again, after brute force.
static void who_replays_has_the_turn(void) {
    struct node *n = node_begin("", 1);
    server_await_synced(&n->s, 1);
    wsrep_t *w = &n->s.w;
    server_hold(&n->s, 102);
    CHECK(fake_write_set(&n->f, 101, WHOLE, true, 9, "x", 1) == 102);
    server_await_entered(&n->s, 1);
    current = &first;
    wsrep_ws_handle_t handle;
    wsrep_trx_meta_t meta;
    wsrep_seqno_t victim;
    trx_keys(&n->s, &handle, 1, "a");
    CHECK(trx_certify(&n->s, &handle, &meta) == WSREP_OK && meta.gtid.seqno == 103);
    CHECK(w->abort_certification(w, 102, 1, &victim) == WSREP_OK && w->commit_order_enter(w, &handle, &meta) == WSREP_BF_ABORT);
    struct statement t = {.s = &n->s, .by = &client};
    await_behind(&t, n, 1, 104);
    atomic_store(&first.waits_for, &client);
    server_hold(&n->s, 103);
    CHECK(w->replay_trx(w, &handle, &n->s) == WSREP_OK && w->release(w, &handle) == WSREP_OK);
    pthread_join(t.thread, NULL);
    CHECK(t.status == WSREP_TRX_FAIL);
    server_await_applied(&n->s, 3);
    CHECK(n->s.applied[1] == 103 && n->s.applied[2] == 104);
    atomic_store(&first.waits_for, NULL);
    current = NULL;
    node_end(n);
}

// As after LOCK TABLES: an error does not take those locks from them.
static void all_who_keep_their_locks_are_ended(bool in_vain) {
    struct node *n = node_begin("", 1);
    server_await_synced(&n->s, 1);
    server_hold(&n->s, 102);
    CHECK(fake_write_set(&n->f, 101, WHOLE | WSREP_FLAG_ISOLATION, true, 9, "x", 1) == 102);
    server_await_entered(&n->s, 1);
    struct statement t[] = {{.s = &n->s, .by = &client, .keeps = true}, {.s = &n->s, .by = &first, .keeps = true}};
    for (int i = 0; i < 2; i++) {
        await_behind(&t[i], n, i + 1, 103 + i);
    }
    atomic_store(&applier.and_for, &first);
    atomic_store(&applier.waits_for, &client);
    for (int i = 0; i < 2; i++) {
        pthread_join(t[i].thread, NULL);
        CHECK(t[i].status == WSREP_TRX_FAIL);
    }
    while (!atomic_load(&client.killed) || !atomic_load(&first.killed)) {
        sched_yield();
    }
    struct provider *p = n->s.w.ctx;
    if (in_vain) {
        pthread_mutex_lock(&p->watch->lock);
        p->watch->end_patience = SECOND;
        pthread_mutex_unlock(&p->watch->lock);
        fake_await_count(&n->f, FRAME_DISCONNECT, 1);
    }
    atomic_store(&applier.waits_for, NULL);
    atomic_store(&applier.and_for, NULL);
    server_hold(&n->s, -2);
    if (in_vain) { // who comes back from the server finds that the node has left
        server_join_receivers(&n->s);
        CHECK(n->s.receiver_result[0] == WSREP_FATAL);
        server_connect(&n->s);
        server_receive(&n->s, 1);
        server_await_synced(&n->s, 2);
        node_end(n);
        return;
    }
    server_await_applied(&n->s, 3);
    CHECK(n->s.applied[1] == 103 && n->s.applied[2] == 104);
    node_end(n);
}

static void who_works_is_left_alone(struct thread *holder) {
    struct statement t;
    atomic_store(&applier.waits_for, holder);
    struct node *n = begin(&t, 2);
    await_searches(5);
    CHECK(n->s.applied_count == 0);
    atomic_store(&applier.waits_for, NULL);
    server_hold(&n->s, -2);
    pthread_join(t.thread, NULL);
    CHECK(t.status == WSREP_OK && t.meta.gtid.seqno == 103);
    server_await_applied(&n->s, 2);
    CHECK(n->s.applied[1] == 104);
    node_end(n);
}

static void names(const char *statement, const char *expected) {
    char name[STATEMENT_MAX];
    statement_name(statement, name, sizeof name);
    if (strcmp(name, expected) != 0) {
        fprintf(stderr, "%s: %s\n", statement, name);
    }
    CHECK(strcmp(name, expected) == 0);
}

static void a_log_has_no_values(void) {
    names("ALTER TABLE `a b`.t1 ADD x INT", "ALTER TABLE `a b`.t1 ADD x INT");
    names("  /* by 'x' */ /**/ drop\n\ttable db.t", "drop table db.t");
    names("CREATE USER bob IDENTIFIED BY 'secret'", "CREATE USER bob IDENTIFIED BY");
    names("SET PASSWORD = 'secret'", "SET PASSWORD");
    names("insert into t values (1)", "insert into t values");
    names("call pay 4711", "call pay");
    names("", "");
    names("/* open", "");
    char name[8];
    statement_name("create view v", name, sizeof name);
    CHECK(strcmp(name, "create") == 0);
}

int main(void) {
    _ZTV26Deadlock_detection_visitor[2] = (void *)_ZN26Deadlock_detection_visitor10enter_nodeEP11MDL_context;
    _ZTV26Deadlock_detection_visitor[3] = (void *)_ZN26Deadlock_detection_visitor10leave_nodeEP11MDL_context;
    _ZTV26Deadlock_detection_visitor[4] = (void *)_ZN26Deadlock_detection_visitor12inspect_edgeEP11MDL_context;
    a_log_has_no_values();
    a_statement_gives_way_and_is_applied_in_its_turn(&applier, 1);
    a_statement_gives_way_and_is_applied_in_its_turn(&applier, 3);
    a_statement_gives_way_and_is_applied_in_its_turn(&fragments, 1);
    an_applier_is_left_for_who_gives_way(1, false);
    an_applier_is_left_for_who_gives_way(2, false);
    an_applier_is_left_for_who_gives_way(1, true);
    who_replays_has_the_turn();
    all_who_keep_their_locks_are_ended(false);
    atomic_store(&client.killed, 0);
    atomic_store(&first.killed, 0);
    all_who_keep_their_locks_are_ended(true);
    who_works_is_left_alone(NULL);
    who_works_is_left_alone(&purge);
    puts("lockup: ok");
    return 0;
}
