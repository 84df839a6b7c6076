// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

// Whoever has the turn in the total order, an applier mostly, may wait for a metadata lock of a client. The server aborts that client,
// unless it locked by name (LOCK TABLES, BACKUP LOCK), or waits for a turn of its own already: that one comes later, so nothing moves any
// more. Who has the turn and waits for no such lock works, however long it takes.
#include "lockup.h"

#include "base/park.h"
#include "base/provider.h"
#include "guard/own_kill.h"
#include "guard/server.h"
#include "leave.h"
#include "mariadb/innodb_locks.h"
#include "mariadb/server_locks.h"
#include "order/feed.h"
#include "order/passing.h"
#include "order/trx.h"
#include "session/ddl_report.h"
#include "session/health.h"
#include "session/status.h"
#include "watch.h"

#include <stdio.h>

#define SAID_AFTER (3 * SECOND)
#define IDLE_PATIENCE (60 * SECOND) // with who keeps a lock and does nothing. On a desynced node it may be a backup that copies files
#define TOLD_PATIENCE (1 * SECOND)  // with who was made to give way, and keeps it
#define BUSY_PATIENCE (1 * SECOND)  // with a client that waits for a running statement, ahead of the write set
#define INNODB_PERIOD (250 * MS)    // between two questions for InnoDB's locks

enum { INNODB_HOLDERS_MAX = 128, ER_LOCK_DEADLOCK = 1213 };

struct blocked {
    struct lockup *lockup;
    int64_t turn;
    void *thread;
    char statement[STATEMENT_MAX];
};

// The thread of the server that has the turn; NULL: none that is known here.
static void *who_has(const struct watch *watch, int64_t turn) {
    for (const struct applier *applier = watch->appliers; applier; applier = applier->next) {
        if (atomic_load(&applier->seqno) == turn) {
            return applier->thread;
        }
    }
    for (const struct toi *toi = watch->tois; toi; toi = toi->next) {
        if (toi->trx->seqno == turn) {
            return toi->thread;
        }
    }
    return NULL;
}

static bool statement_gives_way(struct provider *p, uint64_t connection, int64_t turn) {
    struct toi *toi = p->watch->tois;
    while (toi && (toi->connection_id != connection || toi->trx->seqno <= turn)) {
        toi = toi->next;
    }
    if (toi) {
        monitor_interrupt(&p->commit, &toi->commit_waiter);
        monitor_interrupt(&p->apply, &toi->apply_waiter);
    }
    return toi != NULL;
}

struct trx_search {
    struct provider *p;
    uint64_t connection;
    int64_t turn;
    enum trx_state state; // of the transaction that was found, or else TRX_EXECUTING
};

static void note_if_behind(struct trx *trx, void *argument) {
    struct trx_search *search = argument;
    if (trx->connection_id == search->connection && trx->seqno > search->turn &&
        (trx->state == TRX_FAILED || (trx->state == TRX_CERTIFIED && !trx->must_abort))) {
        search->state = trx->state;
        if (trx->state == TRX_FAILED) {
            monitor_interrupt(&search->p->commit, &trx->commit_waiter);
        }
    }
}

// Of a client that waits to commit, or to pass its turn as its transaction failed; else TRX_EXECUTING. The latter goes on.
static enum trx_state transaction_behind(struct provider *p, uint64_t connection, int64_t turn) {
    struct trx_search search = {p, connection, turn, TRX_EXECUTING};
    trx_each(p, note_if_behind, &search);
    return search.state;
}

static void note_if_replay(struct trx *trx, void *argument) {
    struct trx_search *search = argument;
    if (trx->seqno >= search->turn && (trx->state == TRX_MUST_REPLAY || trx->state == TRX_REPLAYING)) {
        search->state = trx->state;
    }
}

static bool replay_waits(struct provider *p, int64_t turn) {
    struct trx_search search = {.turn = turn};
    trx_each(p, note_if_replay, &search);
    return search.state != TRX_EXECUTING;
}

// While a replay waits, the server lets no commit reach the provider. So a statement that has written will wait for that replay.
static bool commits_behind_replay(struct provider *p, const struct lock_holder *holder, int64_t turn) {
    struct trx *trx = holder->idle || holder->is_ordered ? NULL : trx_pin(p, holder->transaction);
    if (!trx) {
        return false;
    }
    pthread_mutex_lock(&trx->lock);
    const bool is_unsent = trx->state == TRX_EXECUTING && !trx->must_abort;
    pthread_mutex_unlock(&trx->lock);
    trx_unpin(p, trx);
    return is_unsent && replay_waits(p, turn);
}

static struct dealt *dealt_with(struct lockup *lockup, uint64_t connection) {
    struct dealt *last = &lockup->dealt[LOCK_HOLDERS_MAX - 1];
    struct dealt *at = lockup->dealt;
    while (at < last && at->connection && at->connection != connection) {
        at++;
    }
    if (at->connection != connection) {
        *at = (struct dealt){.connection = connection};
    }
    return at;
}

// Ends the holder's wait for its turn, which comes behind the one that needs its lock. False if it does not wait for that.
static bool gives_way(struct provider *p, const struct blocked *blocked, const struct lock_holder *holder, bool told) {
    const char *fate = NULL;
    if (passing_call(p->passing, holder->connection, true)) {
        fate = "its client gets error 1213";
    } else if (statement_gives_way(p, holder->connection, blocked->turn)) {
        fate = "its client gets error 1213, and an applier executes it in its turn";
    } else {
        const enum trx_state state = transaction_behind(p, holder->connection, blocked->turn);
        if (state == TRX_FAILED) {
            fate = "its client gets error 1213";
        } else if (state == TRX_CERTIFIED && server_abort_holder(blocked->thread, holder->connection)) {
            fate = "it loses its locks, and is applied in its turn";
        } else if (commits_behind_replay(p, holder, blocked->turn) && server_abort_holder(blocked->thread, holder->connection)) {
            fate = "its client gets error 1213";
        }
    }
    if (fate && !told) {
        provider_log(p, WSREP_LOG_WARN,
                     "Lockup: write set %lld (%s) waits for a metadata lock of connection %llu, which waits for its turn behind it (%s). "
                     "The latter gives way: %s", (long long)blocked->turn, blocked->statement, (unsigned long long)holder->connection,
                     holder->statement, fate);
    }
    return fate != NULL;
}

static void end(struct provider *p, const struct blocked *blocked, const struct lock_holder *holder, struct dealt *dealt) {
    struct lockup *lockup = blocked->lockup;
    const int64_t now = now_ns();
    if (!dealt->ended_at) {
        dealt->ended_at = now;
        provider_log(p, WSREP_LOG_WARN, "Lockup: connection %llu is ended. Write set %lld (%s) has waited %lld s for its metadata lock",
                     (unsigned long long)holder->connection, (long long)blocked->turn, blocked->statement,
                     (long long)((now - lockup->since) / SECOND));
        server_end_holder(blocked->thread, holder->connection);
    } else if (now - dealt->ended_at >= p->watch->end_patience && !lockup->given_up) {
        snprintf(lockup->reason, sizeof lockup->reason,
                 "write set %lld (%s) waits for a metadata lock of connection %llu, which does not end",
                 (long long)blocked->turn, blocked->statement, (unsigned long long)holder->connection);
        lockup->given_up = true;
    }
}

void lockup_leave(struct provider *p) {
    const char *reason = p->watch->lockup_of_ddl.given_up ? p->watch->lockup_of_ddl.reason : p->watch->lockup.reason;
    feed_give_up(p, reason); // for whoever comes back from the server
    recv_give_up(p, reason, true);
}

static void solve(struct provider *p, const struct blocked *blocked, const struct lock_holder *holder) {
    struct lockup *lockup = blocked->lockup;
    struct dealt *dealt = dealt_with(lockup, holder->connection);
    const int64_t now = now_ns();
    const bool told = dealt->told_at != 0;
    if (told && now - dealt->told_at >= TOLD_PATIENCE) {
        end(p, blocked, holder, dealt);
    }
    if (gives_way(p, blocked, holder, told)) {
        p->watch->given_way_at = now;
        dealt->told_at = told ? dealt->told_at : now;
    } else if (holder->idle && now - lockup->since >= IDLE_PATIENCE && !status_desynced(p)) {
        end(p, blocked, holder, dealt);
    } else if (now - lockup->since >= SAID_AFTER && !lockup->said) {
        lockup->said = true;
        provider_log(p, WSREP_LOG_WARN,
                     "Lockup: write set %lld (%s) waits for a metadata lock of connection %llu (%s), and this node applies nothing. "
                     "To end it: KILL %llu", (long long)blocked->turn, blocked->statement, (unsigned long long)holder->connection,
                     holder->idle ? "idle" : holder->statement, (unsigned long long)holder->connection);
    }
}

// Applications retry after error 1213, which also says that no transaction is left. These statements have ended theirs when they began.
static void name_deadlock(void *session) {
    if (mariadb_find() && mariadb_runs(session, "lock_tables flush ")) {
        own_kill_name_error(session, ER_LOCK_DEADLOCK, "Deadlock found with a transaction of another node; try restarting transaction");
    }
}

// The write set has queued up behind FLUSH TABLES or LOCK TABLES, which waits for other holders. An applier among those commits later, and
// cannot give way. A running statement may wait for a later row lock or replay, which this search does not show. So the client between
// them gives way. Beside open DDL later write sets do commit.
static bool interrupts_waiter(struct provider *p, const struct blocked *blocked, const struct lock_holder *holders, int count) {
    const bool is_late = now_ns() - blocked->lockup->since >= BUSY_PATIENCE;
    bool is_stuck = false;
    for (int i = 0; i < count; i++) {
        is_stuck |= holders[i].is_applier || (is_late && !holders[i].idle);
    }
    struct lock_holder waiter;
    if (!is_stuck || blocked->turn == p->passing->open || !server_interrupt_waiter(blocked->thread, &waiter, name_deadlock)) {
        return false;
    }
    provider_log(p, WSREP_LOG_WARN, "Lockup: the statement of connection %llu (%s) is interrupted. It keeps write set %lld from a metadata "
                 "lock while it waits for one itself", (unsigned long long)waiter.connection, waiter.statement,
                 (long long)blocked->turn);
    return true;
}

struct look {
    struct provider *p;
    struct blocked blocked;
    uint64_t holder; // the first connection that is in the way
    bool found;
};

static void look_at(void *thread, void *argument) {
    struct look *look = argument;
    struct blocked *blocked = &look->blocked;
    struct lockup *lockup = blocked->lockup;
    struct lock_holder holders[LOCK_HOLDERS_MAX];
    const int count = server_lock_holders(thread, holders, LOCK_HOLDERS_MAX);
    look->found = count > 0;
    if (!look->found) {
        return;
    }
    look->holder = holders[0].connection;
    blocked->thread = thread;
    lockup->since = lockup->since ? lockup->since : now_ns();
    server_statement(thread, blocked->statement, sizeof blocked->statement);
    if (interrupts_waiter(look->p, blocked, holders, count)) {
        return;
    }
    for (int i = 0; i < count; i++) {
        solve(look->p, blocked, &holders[i]);
    }
}

static enum trx_state transaction_behind_pause(struct provider *p, uint64_t connection) {
    return transaction_behind(p, connection, monitor_reached(&p->apply));
}

// To commit, the statement needs InnoDB's locks on the children of its table. A writer of a child has no metadata lock on the table, and
// may by now wait for one. So it is aborted in any state, as by replicated DDL; otherwise all the statement's work would be lost.
static void clear_innodb_locks(struct provider *p) {
    void *pauser = p->watch->pauser;
    struct lock_holder holders[LOCK_HOLDERS_MAX];
    const int count = server_lock_holders(pauser, holders, LOCK_HOLDERS_MAX);
    uint64_t blockers[INNODB_HOLDERS_MAX];
    for (int left = innodb_lock_holders(server_connection(pauser), blockers, INNODB_HOLDERS_MAX); left-- > 0;) {
        if (transaction_behind_pause(p, blockers[left]) != TRX_FAILED) {
            server_abort_transaction(pauser, blockers[left]);
        }
    }
    for (int i = 0; i < count; i++) { // one that has a metadata lock may wait for a row of a commit
        for (int left = holders[i].idle ? 0 : innodb_lock_holders(holders[i].connection, blockers, INNODB_HOLDERS_MAX); left-- > 0;) {
            if (transaction_behind_pause(p, blockers[left]) == TRX_CERTIFIED) {
                server_abort_transaction(pauser, blockers[left]);
            }
        }
    }
}

// Whoever has paused the node aborts nobody. BACKUP STAGE then waits for the locks of DDL, and DDL of the method RSU for those of its
// table. A holder that itself waits for the end of the pause gives back its locks, and its write set is applied after the pause.
static void clear_metadata_locks(void *pauser, void *provider) {
    struct provider *p = provider;
    struct lock_holder holders[LOCK_HOLDERS_MAX];
    const int count = server_lock_holders(pauser, holders, LOCK_HOLDERS_MAX);
    for (int i = 0; i < count; i++) {
        if (!statement_gives_way(p, holders[i].connection, monitor_reached(&p->apply)) &&
            transaction_behind_pause(p, holders[i].connection) == TRX_CERTIFIED) {
            server_abort_holder(pauser, holders[i].connection);
        }
    }
}

static void clear_way_of_pauser(struct provider *p) {
    struct watch *watch = p->watch;
    const struct backup_lock pause = atomic_load(&p->health->notices.pause);
    if (watch->pauser) {
        clear_metadata_locks(watch->pauser, p);
    } else if (pause.connection) {
        server_visit_waiting_connection(pause.connection, clear_metadata_locks, p);
    }
    if (watch->pauser && now_ns() - watch->innodb_asked_at >= INNODB_PERIOD) {
        clear_innodb_locks(p);
        watch->innodb_asked_at = now_ns();
    }
}

// The server aborts those who have a row's lock when an applier begins to wait for it. It misses a later lock that InnoDB moves ahead when
// it reorganizes the page. That client may itself wait for the applier, to read or to commit.
static void clear_row_locks(struct provider *p, void *thread) {
    if (now_ns() - p->watch->innodb_asked_at < INNODB_PERIOD) {
        return;
    }
    uint64_t blockers[INNODB_HOLDERS_MAX];
    for (int left = innodb_lock_holders(server_connection(thread), blockers, INNODB_HOLDERS_MAX); left-- > 0;) {
        server_abort_transaction(thread, blockers[left]);
    }
    p->watch->innodb_asked_at = now_ns();
}

static bool look_at_turn(struct provider *p, struct lockup *lockup, int64_t turn) {
    struct look look = {.p = p, .blocked = {.lockup = lockup, .turn = turn}};
    const bool stands = turn == lockup->turn;
    if (!stands) {
        *lockup = (struct lockup){.turn = turn};
    }
    const bool given_up = lockup->given_up;
    void *thread = who_has(p->watch, turn);
    if (thread) {
        look_at(thread, &look);
    }
    if (thread && !look.found && stands) {
        server_visit_waiting(thread, turn, look_at, &look);
    }
    if (thread && !look.found && stands) {
        clear_row_locks(p, thread);
    }
    if (!look.found) {
        lockup->since = 0;
    }
    if (turn == p->passing->open) { // other write sets pass it, so no stall tells of this wait
        ddl_report_lock_holder(p, turn, look.found && now_ns() - lockup->since >= SAID_AFTER ? look.holder : 0);
    }
    return given_up || !lockup->given_up;
}

// An open DDL statement has given its turn back, but may wait for a lock all the same.
bool lockup_look(struct provider *p) {
    clear_way_of_pauser(p);
    struct watch *watch = p->watch;
    const int64_t open = p->passing->open;
    if (open != PASSING_NONE_OPEN && watch->lockup.turn == open) {
        watch->lockup_of_ddl = watch->lockup; // with what was said and done before it opened
    }
    return look_at_turn(p, &watch->lockup, monitor_reached(&p->apply) + 1) &&
           (open == PASSING_NONE_OPEN || open == watch->lockup.turn || look_at_turn(p, &watch->lockup_of_ddl, open));
}
