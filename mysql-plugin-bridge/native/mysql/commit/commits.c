// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

#include "commits.h"

#include "base/park.h"
#include "catalog.h"
#include "changes.h"
#include "client/row_hooks.h"
#include "commit_list.h"
#include "commit_order.h"
#include "ddl_outcome.h"
#include "evaluation.h"
#include "failed_statements.h"
#include "mysql/admission/opening.h"
#include "mysql/admission/other_engines.h"
#include "mysql/admission/turns.h"
#include "mysql/apply/apply.h"
#include "mysql/apply/blockers.h"
#include "mysql/node/membership.h"
#include "mysql/node/node.h"
#include "mysql/node/position.h"
#include "mysql/replica/channels.h"
#include "mysql/replica/replica_threads.h"
#include "mysql/server/commit_tickets.h"
#include "mysql/server/errand.h"
#include "mysql/server/errors.h"
#include "mysql/server/settings.h"
#include "mysql/statements/kinds.h"
#include "new_table.h"
#include "order/trx.h"
#include "session/session.h"
#include "write_set/author.h"
#include "write_set/unchecked_writes.h"
#include "wsrep/api.h"
#include "wsrep/commit.h"
#include "wsrep/full_disks.h"

#include <stdlib.h>

#define MOMENT (10 * MS)

enum { SEQNOS_LEFT_MAX = 256 };

static _Atomic uint64_t last_trx_id;
// Commits without gap locks that have looked for unchecked writes, and wait for their verdicts. No unchecked write may overtake them.
static _Atomic int unprotected_commits;
// While unchecked writes wait for those, further such commits rely on certification, so that the wait ends.
static _Atomic int waiting_unchecked_writes;

// The commit would wait for all write sets that the node has received. Before it is sent, the client can still be interrupted, or give way,
// whereas with its verdict it could only overtake. So it waits here while one of them takes long, or if one may need its locks without a
// conflict, as a new child needs its parent. Returns the seqno to wait for.
static int64_t backlog_before(const struct changes *changes) {
    const bool waits = settings_keep_order() && !changes->is_definition && !changes->is_maintenance &&
                       (appliers_are_slow() || changes_have_parent(changes));
    return waits ? atomic_load(&node_provider()->session->received) : WSREP_SEQNO_UNDEFINED;
}

// Tells whether the write set may go, and notes how far the server is at that moment: a turn that comes later makes it fail.
static bool await_turns(struct trx *trx, const struct changes *changes, THD *thread, uint32_t thread_id) {
    for (const int64_t backlog = backlog_before(changes);;) {
        trx->seen_at_most = monitor_reached(&node_provider()->apply);
        if (!node_is_ready()) {
            error_not_ready();
            return false;
        }
        const bool is_behind = commit_order_reached() < backlog;
        if ((is_behind ? blockers_hold_up_earlier(thread_id, INT64_MAX, 0) : !changes->is_maintenance && blockers_must_yield(thread_id)) ||
            changes_are_outdated(changes)) {
            error_conflict();
            return false;
        }
        const bool could_overtake = changes->keys.has_unchecked_child && unprotected_commits > 0;
        if (!is_behind && !could_overtake && position_source() != 0 && !changes_are_held(changes)) {
            return true;
        }
        if (replica_must_yield(thread)) {
            error_conflict();
            return false;
        }
        if (server.is_killed(thread)) {
            server_raise(ER_QUERY_INTERRUPTED, "Query execution was interrupted");
            return false;
        }
        if (is_behind) {
            commit_order_wait_briefly(backlog);
        } else {
            turns_await();
        }
    }
}

// The first committer wins: what was committed anywhere since that seqno counts as unseen.
static void isolate(struct trx *trx, int64_t since) {
    if (since > 0) {
        trx->seen_at_most = since < trx->seen_at_most ? since : trx->seen_at_most;
        trx->is_unshielded = true;
    }
}

static bool has_snapshot(THD *thread) {
    return settings.snapshot_isolation && !server.is_replica_thread(thread) && server.options(thread, OPTION_IN_TRANSACTION) &&
           server.isolation(thread) >= ISOLATION_REPEATABLE_READ;
}

static void explain(wsrep_status_t status, uint32_t thread_id) {
    const char *lack_of_room = full_disks_take_refusal();
    if (lack_of_room) {
        server_raise((enum server_error)ERROR_DISKS_FULL, "%s", lack_of_room);
    } else if (status == WSREP_TRX_FAIL) {
        error_conflict();
    } else if (status == WSREP_SIZE_EXCEEDED) {
        server_raise(ER_ERROR_DURING_COMMIT, "Maximum writeset size exceeded: write less at once, or raise repl.max_ws_size");
    } else if (status == WSREP_WARNING) {
        // Any error would read as "failed, try again". A lost connection is what clients take for an unknown outcome.
        errand_disconnect(thread_id);
        server_raise(ER_ERROR_DURING_COMMIT, "It is not known whether the cluster has committed the transaction");
    } else {
        error_not_ready();
    }
}

static bool note_source(struct commit *commit, const struct changes *changes) {
    commit->has_source_gtid = changes->has_source_gtid && position_source_begins();
    if (commit->has_source_gtid != changes->has_source_gtid) {
        server_raise(ER_ERROR_DURING_COMMIT, "The node cannot write carillon.state: see its error log");
    }
    return commit->has_source_gtid == changes->has_source_gtid;
}

// The seqnos of a source's transactions are left to the appliers, and must not pile up. The wait is short, since an applier may need a
// lock of this transaction.
static void await_earlier_seqnos(int64_t seqno) {
    monitor_wait(&node_provider()->apply, &(struct waiter){0}, seqno - SEQNOS_LEFT_MAX, now_ns() + MOMENT);
}

static wsrep_buf_t security_option(void *context, const char *name) {
    struct server_text value = {"", 0};
    return server.security->get_option(context, name, &value) ? (wsrep_buf_t){"", 0} : (wsrep_buf_t){value.at, value.length};
}

static void name_author(struct write_set *ws, THD *thread) {
    void *context = NULL;
    if (!server.security->get(thread, &context)) {
        author_annotate(ws, &(struct author){security_option(context, "priv_user"), security_option(context, "priv_host"),
                                             security_option(context, "ip")});
    }
}

// True: the group has committed it, and the commit is listed. Else the client has its error.
static bool certify(struct commit *commit, const struct observed *observed) {
    THD *thread = server.current_thread();
    struct trx *trx = commit->trx;
    struct changes changes = {.keys.ws = &trx->ws, .spills = node_provider()->spills};
    struct client *locker = row_hooks_locker(thread);
    changes.keys.locks = locker ? &locker->locks : NULL;
    if (trx->has_mixed_keys) {
        changes.keys.is_mixed = true;
        changes.keys.lane = (uint8_t)membership_now().index;
    }
    changes_collect(&changes, observed);
    evaluation_transaction_ends(thread);
    failed_statements_forget(thread);
    if (changes.error && *changes.reason) {
        server_raise(changes.error, "%s", changes.reason);
    }
    const struct bytes names = {trx->ws.names.at, trx->ws.names.length};
    if (changes.keys.has_unchecked_child) {
        unchecked_writes_note(names, atomic_load(&node_provider()->session->received) + 1);
    }
    waiting_unchecked_writes += changes.keys.has_unchecked_child;
    const bool goes = !changes.error && await_turns(trx, &changes, thread, commit->thread_id) && note_source(commit, &changes);
    waiting_unchecked_writes -= changes.keys.has_unchecked_child;
    if (!goes && (!changes.error || changes.error == ER_LOCK_DEADLOCK)) {
        channels_interrupted(thread);
    }
    const uint32_t flags = WSREP_FLAG_TRX_START | WSREP_FLAG_TRX_END | (changes.keys.is_serial ? WSREP_FLAG_PA_UNSAFE : 0) |
                           (changes.keys.has_unchecked_child ? WSREP_FLAG_IMPLICIT_DEPS : 0);
    commit->is_definition = changes.is_definition;
    commit->has_unsent_statement = changes.has_unsent_statement;
    trx->locker = changes.is_definition || changes.is_maintenance ? NULL : locker;
    changes_free(&changes);
    if (!goes) {
        return false;
    }
    const int64_t began_at = (int64_t)*session_value(thread, SESSION_BEGAN_AT);
    trx->has_counter_key = changes.keys.has_counter_key;
    trx->drew_keys_after = began_at > 0 ? began_at : INT64_MAX;
    const bool lacks_gap_locks = changes.keys.looks_for_children && server.isolation(thread) < ISOLATION_REPEATABLE_READ;
    trx->is_unshielded |= lacks_gap_locks && waiting_unchecked_writes > 0;
    const bool is_unprotected = lacks_gap_locks && !trx->is_unshielded;
    unprotected_commits += is_unprotected;
    if (commit->is_definition) {
        isolate(trx, (int64_t)*session_value(thread, SESSION_SAW_EMPTY_TABLE_AT));
        *session_value(thread, SESSION_SAW_EMPTY_TABLE_AT) = 0;
    } else if (changes.keys.is_ordered || (has_snapshot(thread) && !changes.is_maintenance) ||
               (lacks_gap_locks && unchecked_writes_follow(names, began_at))) {
        isolate(trx, began_at);
    }
    name_author(&trx->ws, thread);
    commits_enlist(commit);
    wsrep_ws_handle_t handle = {.trx_id = trx->id, .opaque = trx};
    const wsrep_status_t status = provider_certify(node_wsrep(), commit->thread_id, &handle, flags, NULL);
    unprotected_commits -= is_unprotected;
    if (locker) {
        client_forget_locks(locker); // under LOCK TABLES nothing else shows where its next transaction begins
    }
    if (status != WSREP_OK) {
        commits_take(commit->thread_id);
        explain(status, commit->thread_id);
    }
    if (status != WSREP_OK && status != WSREP_SIZE_EXCEEDED) {
        channels_interrupted(thread);
    }
    return status == WSREP_OK;
}

static int roll_back(const struct observed *observed) {
    new_table_close(observed);
    return server.outcome->set((struct transaction_outcome){.thread_id = observed->thread_id, .rolls_back = true});
}

static int before_own_commit(const struct observed *observed) {
    if (observed_gtid(observed)->kind != GTID_AUTOMATIC) {
        position_learn_source(observed_gtid(observed)->source);
    }
    if (!commit_order_enter_as_applier(server.current_thread(), observed->thread_id, applier_seqno())) {
        error_conflict();
        return roll_back(observed);
    }
    return 0;
}

// The server applies the write set after its next start, in its place.
static int leave_for_next_start(const struct observed *observed) {
    struct commit *commit = commits_take(observed->thread_id);
    if (commit->has_source_gtid) {
        position_source_ends();
    }
    provider_committed(node_provider(), commit->trx);
    free(commit);
    explain(WSREP_WARNING, observed->thread_id);
    return roll_back(observed);
}

int commits_before(struct observed *observed) {
    server_learn_cache(server.current_thread(), observed);
    if (!sql_is_own_thread() || applier_seqno() > 0) {
        opening_definition_commits(server.current_thread());
    }
    if (sql_is_own_thread()) {
        return other_engines_is_opening() ? roll_back(observed) : before_own_commit(observed);
    }
    if (server.is_replica_thread(server.current_thread()) && !replica_may_commit(server.current_thread())) {
        return roll_back(observed);
    }
    if (!node_is_ready()) {
        channels_interrupted(server.current_thread());
        error_not_ready();
        return roll_back(observed);
    }
    struct provider *p = node_provider();
    struct commit *commit = calloc(1, sizeof *commit);
    struct trx *trx = commit ? trx_new(p, ++last_trx_id, true) : NULL;
    if (!trx) {
        free(commit);
        server_raise(ER_ERROR_DURING_COMMIT, "Memory ran out for the transaction's write set");
        return roll_back(observed);
    }
    *commit = (struct commit){.thread_id = observed->thread_id, .trx = trx};
    if (certify(commit, observed)) {
        *session_value(server.current_thread(), SESSION_CATCHES_UP_TO) = (uint64_t)trx->seqno;
        if (commit->has_source_gtid) {
            await_earlier_seqnos(trx->seqno);
        }
        if (!commit_order_enter_as_client(server.current_thread(), observed->thread_id, trx->seqno, commit->is_definition)) {
            return leave_for_next_start(observed);
        }
        if (commit->is_definition) {
            ddl_outcome_commits(trx->seqno, (struct bytes){trx->ws.data.at, trx->ws.data.length});
        } else if (commit->has_unsent_statement) {
            ddl_outcome_commits_unsent(trx->seqno);
        }
        if (commit->has_source_gtid) {
            return server.outcome->set((struct transaction_outcome){.thread_id = observed->thread_id});
        }
        return server.outcome->set((struct transaction_outcome){
            .thread_id = observed->thread_id, .has_gtid = true, .source = position_source(), .number = trx->seqno});
    }
    if (commit->has_source_gtid) {
        position_source_ends();
    }
    free(commit);
    if (trx->seqno < 0) {
        trx_release(p, trx);
    } else {
        *session_value(server.current_thread(), SESSION_CATCHES_UP_TO) = (uint64_t)(trx->call.value > 0 ? trx->call.value : 0);
        provider_hand_over(p, trx);
    }
    return roll_back(observed);
}

int commits_after(struct observed *observed) {
    struct commit *commit = commits_take(observed->thread_id);
    if (commit) {
        if (commit->is_definition) {
            catalog_forget();
        }
        if (commit->has_source_gtid) {
            position_source_ends();
            provider_committed_without_seqno(node_provider(), commit->trx);
        } else {
            provider_committed(node_provider(), commit->trx);
        }
        free(commit);
    } else if (kind_is_ddl(kind_of_command(server.command_of(server.current_thread())))) {
        catalog_forget(); // an applier's DDL still has its locks, so a client that waits for them will notice the change
    }
    return 0;
}

int commits_rolled_back(struct observed *observed) {
    if (sql_is_own_thread()) {
        commit_tickets_return(server.current_thread());
    }
    if (observed->flags & OBSERVED_WHOLE) {
        evaluation_transaction_ends(server.current_thread());
        failed_statements_forget(server.current_thread());
    }
    struct commit *commit = commits_take(observed->thread_id);
    if (commit) {
        // Its seqno stays a hole in gtid_executed, so the write set comes again after a restart.
        position_freeze();
        server_log(WSREP_LOG_ERROR, "The server has rolled back write set %lld, which the cluster has committed. It ends, and applies it "
                   "after its next start", (long long)commit->trx->seqno);
        _exit(EXIT_FAILURE);
    }
    return 0;
}
