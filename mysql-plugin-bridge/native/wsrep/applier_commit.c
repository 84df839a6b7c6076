// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

#include "applier_commit.h"

#include "base/park.h"
#include "base/protections.h"
#include "base/provider.h"
#include "base/thread_meter.h"
#include "mariadb/commit_settings.h"
#include "mariadb/vtable.h"
#include "order/event.h"
#include "order/trx.h"
#include "prepare_order.h"
#include "sql/statement.h"
#include "watch.h"
#include "write_set/binlog.h"

#define LOOK_PERIOD (20 * MS)
#define LONGEST_LOOK_PERIOD (500 * MS)
#define PATIENCE (40 * MS)
#define LONG_PATIENCE (3 * SECOND)
#define TIME_ALONE (250 * MS)
#define LOG_PERIOD (60 * SECOND)

enum { WORK_DIVISOR = 50 };

static struct {
    int (*commit)(void *service, const void *handle, const void *meta);
    int (*has_changed_for_good)(const void *thread);
    bool can_give_way;
} server;

static _Atomic int64_t alone_until;

static _Thread_local struct {
    struct provider *p;
    struct applier *applier;
    struct remote *remote;
    bool may_give_way; // it is in the commit of a whole transaction
} followed;

// The table of CREATE TABLE ... SELECT outlasts a rollback. No earlier write set can need its rows.
static bool changes_definitions(const struct event *event) {
    struct bytes events = {event->data, event->data_length};
    struct query query;
    for (struct bytes next; binlog_next(&events, &next);) {
        if (binlog_type(next) == BINLOG_QUERY && binlog_read_query(next, &query) &&
            statement_begins_with(&(struct statement){.text = (const char *)query.text.at, .length = query.text.length}, "CREATE DROP ")) {
            return true;
        }
    }
    return false;
}

// Giving way in vain must stay cheap, so an applier first waits as long as it has worked. A metadata lock is mostly a client's matter. What
// no rollback undoes, such as the row of a sequence, is written a second time only where nothing else helps.
static int64_t patience(const struct turn_holder *holder, int64_t worked_ns) {
    const bool is_reluctant = holder->awaits_metadata_lock || server.has_changed_for_good(followed.applier->thread);
    const int64_t least = is_reluctant ? LONG_PATIENCE : PATIENCE;
    return worked_ns > least ? worked_ns : least;
}

static void say_given_way(struct provider *p, int64_t seqno, int64_t turn) {
    static _Atomic int64_t said_at;
    int64_t before = said_at;
    if ((!before || now_ns() - before >= LOG_PERIOD) && atomic_compare_exchange_strong(&said_at, &before, now_ns())) {
        provider_log(p, WSREP_LOG_INFO, "Write set %lld gives way, and is applied again: write set %lld may need one of its locks. This is "
                     "said at most once a minute", (long long)seqno, (long long)turn);
    }
}

// It asks the kernel rather than InnoDB, whose tables of locks are renewed only while nobody reads them, and do not show every wait.
static bool await_turn_or_give_way(struct provider *p, int64_t seqno) {
    const int64_t arrived_at = now_ns();
    struct thread_meter meter = {0};
    int64_t turn = WSREP_SEQNO_UNDEFINED;
    int64_t sleeps_since = 0;
    int64_t period = LOOK_PERIOD;
    while (monitor_wait(&p->commit, &(struct waiter){0}, seqno - 1, now_ns() + period) != MONITOR_ENTERED) {
        const int64_t turn_before = turn;
        turn = monitor_reached(&p->commit) + 1;
        const struct turn_holder holder = watch_applier_before_commit(p, turn);
        const bool sleeps = thread_meter_sample(&meter, holder.os_thread, WORK_DIVISOR) == THREAD_SLEEPS && turn == turn_before;
        const int64_t now = now_ns();
        if (!sleeps) {
            sleeps_since = now;
        } else if (now - sleeps_since >= patience(&holder, arrived_at - followed.remote->began_at) &&
                   !debug_sync_holds_appliers(&p->debug_sync) && !changes_definitions(followed.remote->event)) {
            alone_until = now + TIME_ALONE;
            say_given_way(p, seqno, turn);
            return false;
        }
        period = LOOK_PERIOD + (now - arrived_at) / 16;
        period = period < LONGEST_LOOK_PERIOD ? period : LONGEST_LOOK_PERIOD;
    }
    return true;
}

bool appliers_work_alone(void) { return alone_until && now_ns() < alone_until; }

bool applier_commit_await_turn(struct provider *p, int64_t seqno) {
    if (!followed.may_give_way) {
        monitor_wait(&p->commit, &(struct waiter){0}, seqno - 1, PARK_FOREVER);
        return true;
    }
    struct remote *remote = followed.remote;
    remote->gives_way = remote->gives_way || !await_turn_or_give_way(p, seqno);
    return !remote->gives_way;
}

// Stands in for the function that prepares and commits. The server calls the provider only after the prepare, and takes a refusal there
// for the end of the node.
static int commit(void *service, const void *handle, const void *meta) {
    struct remote *remote = followed.remote;
    if (!remote || remote->arrived_at || !(remote->event->flags & WSREP_FLAG_TRX_END)) {
        return server.commit(service, handle, meta);
    }
    followed.applier->commits = true;
    followed.may_give_way = server.can_give_way && followed.applier->thread && remote->event->flags & WSREP_FLAG_TRX_START &&
                            !(remote->event->flags & WSREP_FLAG_ISOLATION);
    if (server_has_binlog()) {
        remote->applied_at = now_ns();
        if (prepare_order_is_needed(followed.p)) {
            applier_commit_await_turn(followed.p, remote->seqno); // one that gives way is refused again in the commit order
        }
    }
    const int error = server.commit(service, handle, meta);
    followed.may_give_way = false;
    return remote->gives_way ? 0 : error; // the server has rolled back then, and ends the transaction as after a commit
}

static void stand_in(void) {
    if (!server_is_mariadb()) {
        return;
    }
    const bool stands_in = symbol_bind(&server.commit, SYMBOL_APPLIER_COMMIT) &&
                           vtable_replace(SYMBOL_APPLIER_VTABLE, SYMBOL_APPLIER_COMMIT, (void *)commit);
    server.can_give_way = stands_in && symbol_bind(&server.has_changed_for_good, SYMBOL_THD_NON_TRANSACTIONAL_UPDATE);
    if (!server.can_give_way) {
        protection_turn_off(PROTECTION_APPLIER_WAITS);
    }
    if (!stands_in && server_has_binlog()) {
        protection_turn_off(PROTECTION_PREPARE_ORDER);
    }
}

void applier_commit_init(void) {
    static pthread_once_t once = PTHREAD_ONCE_INIT;
    pthread_once(&once, stand_in);
}

void applier_commit_follow(struct provider *p, struct applier *applier, struct remote *remote) {
    followed.p = p;
    followed.applier = applier;
    followed.remote = remote;
    applier->commits = false;
}
