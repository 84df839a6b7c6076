// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

#include "lock_watch.h"

#include "apply.h"
#include "base/lease.h"
#include "base/park.h"
#include "blockers.h"
#include "lock_queries.h"
#include "mysql/commit/commit_list.h"
#include "mysql/commit/commit_order.h"
#include "mysql/node/backup_locks.h"
#include "mysql/node/node.h"
#include "mysql/replica/channels.h"
#include "mysql/replica/replica_threads.h"
#include "mysql/server/closed_connections.h"
#include "mysql/server/errand.h"
#include "mysql/server/error_hook.h"
#include "mysql/server/settings.h"
#include "session_waits.h"
#include "sql/statement.h"

#include <stdlib.h>
#include <string.h>

#define GRACE SECOND
// InnoDB renews its list of transactions only for a reader that comes 100 ms after the one before.
#define LOOK_PERIOD (110 * MS)
#define GLANCE_PERIOD (4 * MS)

// Unlike ROW_LOCKS it misses the owners of rows that were locked by writing them, but can be asked at any time.
static const char EXPLICIT_ROW_LOCKS[] =
    "SELECT a.processlist_id, b.processlist_id, EXISTS (SELECT 1 FROM performance_schema.data_lock_waits "
    "WHERE requesting_engine_transaction_id = w.blocking_engine_transaction_id) FROM performance_schema.data_lock_waits w "
    "JOIN performance_schema.threads a ON a.thread_id = w.requesting_thread_id "
    "JOIN performance_schema.threads b ON b.thread_id = w.blocking_thread_id AND b.thread_id <> a.thread_id WHERE a.processlist_id IN";

// An applier can wait behind a backup's request for a lock, which in turn waits for all commits that have begun. And where the instruments
// are switched off, nobody sees whom an applier waits for.
static const char BLOCKED_BY_ALL[] =
    "SELECT a.processlist_id FROM performance_schema.threads a WHERE (a.processlist_state IN ('Waiting for global read lock', "
    "'Waiting for commit lock') OR a.processlist_state = 'Waiting for backup lock' AND EXISTS (SELECT 1 FROM "
    "performance_schema.metadata_locks WHERE object_type = 'BACKUP LOCK' AND lock_type = 'SHARED' AND lock_status = 'PENDING') "
    "OR a.processlist_state LIKE 'Waiting for %' AND NOT EXISTS (SELECT 1 FROM performance_schema.metadata_locks "
    "WHERE owner_thread_id = a.thread_id)) AND a.processlist_id IN";

struct look {
    int64_t began_at;
    size_t applier_count; // the first of `waiting`; behind them come other sessions that they wait for
    size_t count;
    struct applier_state waiting[2 * APPLIERS_MAX];
    struct blocker_list found;
};

static _Atomic bool ends;
static struct sql_thread watcher;

static uint32_t id_in(const char *field) { return (uint32_t)strtoul(field, NULL, 10); }

static struct applier_state *find_waiting(struct look *look, uint32_t id, size_t count) {
    for (size_t i = 0; i < count; i++) {
        if (look->waiting[i].id == id) {
            return &look->waiting[i];
        }
    }
    return NULL;
}

// A change of histograms takes a turn as DDL does, for which it waits for the appliers. So it does not end by itself.
static bool is_table_maintenance(const char *text) {
    const struct statement statement = {text, strlen(text), 0, server.version};
    return statement_begins_with(&statement, "ANALYZE CHECK CHECKSUM OPTIMIZE REPAIR ") &&
           !statement_has_pair(&statement, "UPDATE DROP ", "HISTOGRAM ");
}

// The server prefers a waiting LOCK TABLES to an applier. Two clients that take turns at a table would keep it out for ever.
static bool locks_tables(const char *text) {
    return statement_begins_with(&(struct statement){text, strlen(text), 0, server.version}, "LOCK ");
}

static bool runs_carillon_alter(uint32_t id) {
    struct provider *p = node_provider();
    return p && lease_is_held_by(p->lease, id);
}

// Whoever that session waits for is in the way of the write set.
static void look_behind(struct look *look, uint32_t id, int64_t seqno) {
    struct applier_state *known = find_waiting(look, id, look->count);
    if (known) {
        known->seqno = seqno < known->seqno ? seqno : known->seqno;
    } else if (look->count < sizeof look->waiting / sizeof *look->waiting) {
        look->waiting[look->count++] = (struct applier_state){.id = id, .seqno = seqno};
    }
}

static void on_blocker(void *context, const char *const *fields) {
    struct look *look = context;
    struct blocker_list *found = &look->found;
    const struct applier_state *waiting = find_waiting(look, id_in(fields[0]), look->count);
    const uint32_t id = id_in(fields[1]);
    if (!waiting || !id || (waiting->id == errands_session() && !commits_include(id))) {
        return;
    }
    const bool is_applier = appliers_include(id);
    const struct applier_state *applier = find_waiting(look, id, look->applier_count);
    if (is_applier && (!applier || applier->seqno <= waiting->seqno)) {
        return; // it goes first anyway, or has only just begun
    }
    if (!is_applier && !waiting->runs_ddl && is_table_maintenance(fields[3]) && !commits_include(id)) {
        look_behind(look, id, waiting->seqno); // maintenance ends by itself, so the applier waits for it
        return;
    }
    // The client may wait for an errand, which nothing interrupts, and that for a commit: DDL on an account locks all privileges.
    if (!is_applier && !commits_include(id)) {
        look_behind(look, errands_session(), waiting->seqno);
    }
    // The statement may wait for a commit that waits for the applier. On a busy node every attempt would end in that deadlock.
    if (runs_carillon_alter(id)) {
        look_behind(look, id, waiting->seqno);
    }
    struct blocker *blocker = blockers_find(found, id);
    if (!blocker && found->count < BLOCKERS_MAX) {
        blocker = &found->all[found->count++];
        *blocker = (struct blocker){
            .id = id, .blocks = waiting->seqno, .seen_at = look->began_at, .is_applier = is_applier, .is_indirect = true};
    }
    if (blocker) {
        blocker->blocks = waiting->seqno < blocker->blocks ? waiting->seqno : blocker->blocks;
        blocker->waits |= *fields[2] == '1' || (*fields[2] == 'M' && locks_tables(fields[3]));
        blocker->is_indirect &= runs_carillon_alter(waiting->id);
    }
}

static void note_blocked_by_all(struct look *look, int64_t seqno) {
    if (!look->found.blocked_by_all || seqno < look->found.blocked_by_all) {
        look->found.blocked_by_all = seqno;
    }
}

static void on_blocked_by_all(void *context, const char *const *fields) {
    struct look *look = context;
    const struct applier_state *waiting = find_waiting(look, id_in(fields[0]), look->applier_count);
    if (waiting) {
        note_blocked_by_all(look, waiting->seqno);
    }
}

// Asks about the sessions from `first` to before `end`.
static bool ask(struct sql *sql, struct look *look, sql_row *row, const char *query, size_t first, size_t end) {
    struct text ids = {0};
    for (size_t i = first; i < end; i++) {
        text_format(&ids, "%s%u", i > first ? "," : "", look->waiting[i].id);
    }
    const bool ok = !ids.failed && sql_select(sql, row, look, "%s (%s)", query, ids.at);
    text_free(&ids);
    return ok;
}

static void look_at_all_locks(struct sql *sql, struct look *look) {
    static unsigned said;
    const size_t appliers = look->applier_count;
    for (size_t i = 0; i < appliers; i++) {
        if (look->waiting[i].awaits_errand) {
            look_behind(look, errands_session(), look->waiting[i].seqno);
        }
        if (look->waiting[i].runs_ddl) {
            backup_locks_expect();
        }
    }
    bool ok = ask(sql, look, on_blocker, ROW_LOCKS, 0, appliers) && ask(sql, look, on_blocked_by_all, BLOCKED_BY_ALL, 0, appliers);
    for (size_t first = 0, end; ok && first < (end = look->count); first = end) {
        ok = ask(sql, look, on_blocker, METADATA_LOCKS, first, end) && ask(sql, look, on_blocker, OPEN_TABLES, first, end);
    }
    for (size_t i = 0; !ok && i < appliers; i++) {
        note_blocked_by_all(look, look->waiting[i].seqno);
    }
    if (!ok && said != sql->error && !node_is_stopping()) {
        said = sql->error;
        server_log(WSREP_LOG_WARN, "Cannot see who is in the way of a write set: %s", sql->message);
    }
}

// All commits of the node wait for one applier, so its row locks are looked at early. A failure is left to the next complete look.
static void glance_at_first(struct sql *sql, struct look *look) {
    for (size_t i = 0; i < look->applier_count; i++) {
        const int64_t busy_for = look->began_at - look->waiting[i].busy_since;
        if (look->waiting[i].seqno == commit_order_reached() + 1 && busy_for >= GLANCE_PERIOD && busy_for < LOOK_PERIOD) {
            ask(sql, look, on_blocker, EXPLICIT_ROW_LOCKS, i, i + 1);
        }
    }
}

// A session that waits for a lock may wait for a commit that waits for the blocked applier, and time does not mend that. A later applier
// gives way by itself when it comes to its commit. It gets some time for that, since the server logs an error for rows that are aborted.
static bool must_be_aborted(const struct blocker *blocker) {
    return blocker->is_applier ? (settings_keep_order() || blocker->waits) && now_ns() - blocker->since >= LOOK_PERIOD
                               : settings_keep_order() && blocker->waits;
}

// If carillon alter waits for a client that does not give way, its statement is disconnected, and not that client.
static bool must_be_disconnected(const struct blocker *blocker) {
    return !blocker->is_applier && !blocker->is_indirect && now_ns() - blocker->since >= GRACE;
}

// Whoever waits for a verdict lets go when it comes.
static void remove_blockers(struct sql *sql, const struct blocker_list *found) {
    for (size_t i = 0; i < found->count; i++) {
        const struct blocker *blocker = &found->all[i];
        const bool aborts = must_be_aborted(blocker);
        if (!(aborts || must_be_disconnected(blocker)) || commits_include(blocker->id) || !blockers_must_yield(blocker->id)) {
            continue;
        }
        if (!blocker->is_applier && channels_exist() && replica_end_workers(sql, blocker->id)) {
            server_log(WSREP_LOG_INFO, "A replication channel is interrupted: its worker %u keeps a lock that a write set of another node "
                       "needs", blocker->id);
            continue;
        }
        const bool is_removed = aborts ? error_hook_abort(sql, blocker->id) : closed_connections_close(sql, blocker->id);
        if (is_removed && !blocker->is_applier) {
            channels_interrupted(NULL);
        }
        if (is_removed && !aborts) {
            server_log(WSREP_LOG_INFO, "Connection %u is closed: it keeps a lock that a write set of another node needs", blocker->id);
        }
    }
}

static void watch(struct sql *sql, void *context) {
    (void)context;
    static struct look look;
    int64_t looked_at = 0;
    sql_run(sql, "DO 0"); // a look that finds no session says so
    while (!ends) {
        const bool is_called = blockers_await_call(now_ns() + APPLIER_IS_SLOW);
        look.began_at = now_ns();
        look.count = look.applier_count = appliers_at_work(look.waiting);
        look.found.count = 0;
        look.found.blocked_by_all = 0;
        const bool is_slow = appliers_are_slow();
        const bool is_due = is_slow && look.began_at - looked_at >= LOOK_PERIOD;
        blockers_look_begins();
        if (is_due) {
            look_at_all_locks(sql, &look);
            looked_at = now_ns();
        } else if (is_called) {
            glance_at_first(sql, &look);
        }
        blockers_publish(&look.found, is_due || (!is_slow && !is_called));
        remove_blockers(sql, &look.found);
        backup_locks_look(sql);
        session_waits_answer_by(sql);
        if (is_called) {
            node_pause(GLANCE_PERIOD);
        }
    }
}

bool lock_watch_start(void) { return sql_thread_start(&watcher, watch, NULL); }

void lock_watch_stop(void) {
    ends = true;
    blockers_call_for_look();
    sql_thread_join(&watcher);
}
