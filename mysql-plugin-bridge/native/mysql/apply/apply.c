// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

#include "apply.h"

#include "base/park.h"
#include "globals.h"
#include "mysql/admission/opening.h"
#include "mysql/admission/preparers.h"
#include "mysql/admission/turns.h"
#include "mysql/commit/catalog.h"
#include "mysql/commit/commit_order.h"
#include "mysql/commit/ddl_outcome.h"
#include "mysql/node/common_settings.h"
#include "mysql/node/node.h"
#include "mysql/node/position.h"
#include "mysql/replica/replica_threads.h"
#include "mysql/replica/role.h"
#include "mysql/replica/source_gtid.h"
#include "mysql/server/settings.h"
#include "mysql/statements/kinds.h"
#include "open_writers.h"
#include "order/feed.h"
#include "order/votes.h"
#include "replay.h"
#include "session/identity.h"
#include "wsrep/api.h"
#include "wsrep/retry.h"

#include <stdlib.h>

#define REFUSAL_PAUSE (200 * MS)

struct worker {
    struct sql_thread thread;
    struct replayer replayer;
    struct text lifted; // see globals.h
    _Atomic int64_t seqno;
    _Atomic int64_t busy_since; // 0: it is not
    _Atomic bool awaits_errand;
};

static struct worker workers[APPLIERS_MAX];
static _Atomic size_t worker_count;
static _Atomic size_t refused_workers; // added ones that have got no session, and have exited
static _Thread_local int64_t applied_seqno = WSREP_SEQNO_UNDEFINED;

struct sql *applier_session(void *applier) { return &((struct worker *)applier)->thread.sql; }

int64_t applier_seqno(void) { return applied_seqno; }

// Tells whether the same can succeed later. Locks and deadlocks are the server's normal work; the rest is somebody's decision.
static bool awaits_another_try(struct sql *sql, int64_t seqno, bool *is_said) {
    if (sql->error == ER_LOCK_DEADLOCK || sql->error == ER_LOCK_WAIT_TIMEOUT) {
        return true;
    }
    if (sql->error == ER_MUST_CHANGE_PASSWORD) { // the DDL has expired the password of the account as which the applier ran it
        sql_close(sql);
    }
    if (sql->session && sql->error != ER_OPTION_PREVENTS_STATEMENT && sql->error != ER_QUERY_INTERRUPTED) {
        return false;
    }
    if (!*is_said) {
        server_log(WSREP_LOG_WARN, "Write set %lld waits until the server lets an applier work: %s", (long long)seqno, sql->message);
    }
    *is_said = true;
    node_pause(REFUSAL_PAUSE);
    return true;
}

// The origin has checked the foreign keys, and the write set has all rows. But the server puts the rows of a cascade into one event with
// earlier rows of that table, and they then meet a check before their parent has its new key.
static bool tries_without_foreign_keys(struct replayer *replayer, const struct sql *sql, int64_t seqno) {
    if (!replayer->has_logged_cascades || replayer->skips_foreign_keys ||
        (sql->error != ER_ROW_IS_REFERENCED && sql->error != ER_NO_REFERENCED_ROW)) {
        return false;
    }
    server_log(WSREP_LOG_INFO, "Write set %lld is applied again without checks of foreign keys, after error %u: %s", (long long)seqno,
               sql->error, sql->message);
    return replayer->skips_foreign_keys = true;
}

// A server that shuts down runs no more statements of a plugin. Nothing is wrong with its data: the write set comes again after a start.
static bool is_left_for_next_start(int64_t seqno) {
    if (!node_is_stopping() && server.session->is_available()) {
        return false;
    }
    node_stop(); // first: no client may count on having seen it
    position_freeze();
    provider_lose(node_provider(), seqno);
    return true;
}

// The node leaves, and this write set comes again after the one that it lacks.
static bool follows_a_hole(int64_t seqno) { return node_provider()->lost < seqno; }

// Returns false if another try would fail alike, and leaves the error then.
static bool prepare_next_try(struct worker *worker, struct sql *sql, int64_t seqno, bool *is_said) {
    struct replayer *replayer = &worker->replayer;
    const unsigned error = sql->error;
    const bool is_limited = globals_have_limit(error, &worker->lifted);
    if (!is_limited && !tries_without_foreign_keys(replayer, sql, seqno) && !awaits_another_try(sql, seqno, is_said)) {
        return false;
    }
    replay_undo(replayer, sql);
    commit_order_await(seqno); // or it would take the same locks again before the write set that needs them
    if (is_limited) { // so no other applier lifts a limit meanwhile
        monitor_wait(&node_provider()->commit, &(struct waiter){0}, seqno - 1, PARK_FOREVER);
    }
    return !is_limited || globals_lift_limit(sql, error, &worker->lifted);
}

static bool apply(struct worker *worker, struct bytes events, int64_t seqno) {
    struct sql *sql = &worker->thread.sql;
    if (events.length == 0) {
        commit_order_await(seqno); // it has nothing to do meanwhile, and within its commit it would hold up a backup's lock
    }
    worker->seqno = applied_seqno = seqno;
    worker->busy_since = now_ns();
    bool is_said = false;
    bool ok;
    while (!(ok = open_writers_await(sql, retry_without_rivals()) && replay(&worker->replayer, sql, events, seqno))) {
        ok = is_left_for_next_start(seqno) || follows_a_hole(seqno);
        if (ok) {
            sql_close(sql); // with its locks
            replay_undo(&worker->replayer, sql);
        }
        if (ok || !prepare_next_try(worker, sql, seqno, &is_said)) {
            break;
        }
    }
    const unsigned error = ok ? 0 : sql->error;
    const bool is_put_off = !ok && retry_puts_off(error, sql->message);
    if (!ok) {
        if (!is_put_off) {
            server_log(WSREP_LOG_ERROR, "Write set %lld cannot be applied: error %u, %s", (long long)seqno, sql->error, sql->message);
            applier_keep_error("error %u, %s", sql->error, sql->message);
        }
        replay_undo(&worker->replayer, sql);
    }
    preparers_leave();
    globals_restore(sql, &worker->lifted);
    worker->replayer.skips_foreign_keys = false;
    applied_seqno = WSREP_SEQNO_UNDEFINED;
    worker->busy_since = 0;
    if (is_put_off) {
        ddl_outcome_forget(); // the last try has the outcome
    } else {
        replay_settle(seqno, error);
    }
    return ok;
}

bool apply_nothing(void *applier, int64_t seqno) { return seqno <= 0 || apply(applier, (struct bytes){0}, seqno); }

// The data comes first, with the source's GTID, and then the seqno as an empty transaction. After a crash between the two the write set
// comes again, and the server skips the data.
static bool apply_of_source(struct worker *worker, const char *gtid, struct bytes events, int64_t seqno) {
    if (!position_source_begins()) {
        return false;
    }
    replica_note_applier(true);
    position_substitute(gtid);
    const bool ok = apply(worker, events, seqno);
    position_substitute(NULL);
    replica_note_applier(false);
    position_source_ends();
    if (worker->replayer.has_defined) {
        catalog_forget();
    }
    return ok && (node_provider()->lost <= seqno || apply_nothing(worker, seqno));
}

// An errand does that, and may have to wait for a client's DDL on an account, which waits for this write set. The lock watch must see it.
static void reopen_tables(struct worker *worker, struct bytes events, int64_t seqno) {
    const unsigned settings_of_origin = opening_settings_of_rows(events);
    if (settings_of_origin) {
        worker->seqno = seqno;
        worker->awaits_errand = true;
        worker->busy_since = now_ns();
        opening_follow_rows(events, settings_of_origin);
        worker->busy_since = 0;
        worker->awaits_errand = false;
    }
}

wsrep_cb_status_t apply_write_set(void *applier, const wsrep_ws_handle_t *handle, uint32_t flags, const wsrep_buf_t *data,
                                  const wsrep_trx_meta_t *meta, wsrep_bool_t *exit_loop) {
    (void)handle, (void)exit_loop;
    const uint32_t whole = WSREP_FLAG_TRX_START | WSREP_FLAG_TRX_END;
    struct bytes events = {data->ptr, flags & WSREP_FLAG_ROLLBACK ? 0 : data->len};
    if (events.length > 0 && (flags & whole) != whole) {
        server_log(WSREP_LOG_ERROR, "Write set %lld cannot be applied: it is a fragment of a transaction. Set wsrep_trx_fragment_size=0 "
                   "on all servers", (long long)meta->gtid.seqno);
        return WSREP_CB_FAILURE;
    }
    if (turns_hear(events, &meta->stid.node) || role_hear(events, &meta->stid.node) || common_settings_hear(events, &meta->stid.node)) {
        events.length = 0;
    } else if (events.length > 0 && flags & WSREP_FLAG_ISOLATION) {
        server_log(WSREP_LOG_ERROR, "Write set %lld cannot be applied: it is a statement of MariaDB, from a time when the group had no "
                   "MySQL. Give this server the data anew, by carillon-copy", (long long)meta->gtid.seqno);
        return WSREP_CB_FAILURE;
    }
    reopen_tables(applier, events, meta->gtid.seqno);
    char gtid[GTID_BYTES];
    const bool ok = source_gtid_take_event(&events, gtid) ? apply_of_source(applier, gtid, events, meta->gtid.seqno)
                                                          : apply(applier, events, meta->gtid.seqno);
    if (((struct worker *)applier)->replayer.has_defined) {
        catalog_forget();
    }
    reopen_tables(applier, events, meta->gtid.seqno);
    return ok ? WSREP_CB_SUCCESS : WSREP_CB_FAILURE;
}

static void work(struct sql *sql, void *context) {
    struct worker *worker = context;
    // A write set that finds no session says so, and waits for one. That is not worth it for an applier that was added for speed.
    if (!sql_run(sql, "DO 0") && worker >= workers + settings.appliers) {
        refused_workers++;
        return;
    }
    provider_recv(node_wsrep(), worker);
    replay_free(&worker->replayer);
}

bool appliers_start(void) {
    kinds_allow_to_appliers();
    worker_count = settings.appliers;
    bool ok = true;
    for (size_t i = 0; ok && i < settings.appliers; i++) {
        ok = sql_thread_start(&workers[i].thread, work, &workers[i]);
    }
    return ok;
}

void appliers_add_if_needed(struct sql *sql) {
    const size_t wanted = feed_appliers_wanted(node_provider());
    if (wanted <= worker_count || settings.appliers == 1 || refused_workers > 0) {
        return;
    }
    // Their sessions count towards max_connections, most of which must remain for the clients.
    char *answer = sql_value(sql, "SELECT IF(@@innodb_flush_log_at_trx_commit = 1 OR @@sync_binlog = 1, @@max_connections DIV 8, 0)");
    const size_t allowed = answer ? strtoul(answer, NULL, 10) : 0;
    free(answer);
    const size_t before = worker_count;
    while (worker_count < wanted && worker_count < allowed && refused_workers == 0) {
        struct worker *worker = &workers[worker_count++];
        refused_workers += !sql_thread_start(&worker->thread, work, worker);
    }
    if (worker_count > before) {
        server_log(WSREP_LOG_INFO, "This node now has %zu appliers, because its commits wait for the disk", appliers_count());
    }
}

size_t appliers_count(void) { return worker_count - refused_workers; }

void appliers_join(void) {
    for (size_t i = 0; i < worker_count; i++) {
        sql_thread_join(&workers[i].thread);
    }
}

size_t appliers_at_work(struct applier_state *states) {
    size_t count = 0;
    for (size_t i = 0; i < worker_count; i++) {
        const struct worker *worker = &workers[i];
        states[count] = (struct applier_state){worker->thread.sql.id, worker->seqno, worker->busy_since, worker->replayer.runs_ddl,
                                               worker->awaits_errand};
        count += states[count].busy_since != 0;
    }
    return count;
}

bool appliers_are_slow(void) {
    const int64_t before = now_ns() - APPLIER_IS_SLOW;
    for (size_t i = 0; i < worker_count; i++) {
        const int64_t since = workers[i].busy_since;
        if (since && since < before) {
            return true;
        }
    }
    return false;
}

bool appliers_include(uint32_t session_id) {
    for (size_t i = 0; i < worker_count; i++) {
        if (workers[i].thread.sql.id == session_id) {
            return true;
        }
    }
    return false;
}
