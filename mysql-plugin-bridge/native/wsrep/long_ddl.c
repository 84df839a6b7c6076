// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

#include "long_ddl.h"

#include "base/park.h"
#include "base/provider.h"
#include "keys/catalog.h"
#include "mariadb/checkpoint.h"
#include "mariadb/ddl_settings.h"
#include "mariadb/ddl_tables.h"
#include "mariadb/parent_writes.h"
#include "mariadb/saved_state.h"
#include "mariadb/server_threads.h"
#include "order/feed.h"
#include "order/hold.h"
#include "order/passing.h"
#include "order/progress.h"

#include <errno.h>
#include <stdio.h>
#include <string.h>

static const char TURNED_OFF[] = "carillon.ddl.passing is off";
static const char IS_NEEDLESS[] = ""; // the statement has finished, or the node leaves

void long_ddl_init(struct long_ddl *ddl) {
    pthread_mutex_init(&ddl->lock, NULL);
    pthread_condattr_t attributes;
    pthread_condattr_init(&attributes);
    pthread_condattr_setclock(&attributes, CLOCK_MONOTONIC);
    pthread_cond_init(&ddl->changed, &attributes);
    pthread_condattr_destroy(&attributes);
}

void long_ddl_destroy(struct long_ddl *ddl) {
    pthread_cond_destroy(&ddl->changed);
    pthread_mutex_destroy(&ddl->lock);
}

// The caller has the lock.
static void enter(struct long_ddl *ddl, enum long_ddl_state state) {
    ddl->state = state;
    pthread_cond_signal(&ddl->changed);
}

// Waits until `deadline`, or until the statement finishes. Returns whether it still runs.
static bool runs_until(struct long_ddl *ddl, int64_t deadline) {
    pthread_mutex_lock(&ddl->lock);
    while (ddl->state == LONG_DDL_RUNNING && now_ns() < deadline) {
        pthread_cond_timedwait(&ddl->changed, &ddl->lock, &(struct timespec){.tv_sec = deadline / SECOND, .tv_nsec = deadline % SECOND});
    }
    const bool runs = ddl->state == LONG_DDL_RUNNING;
    pthread_mutex_unlock(&ddl->lock);
    return runs;
}

// Returns the state in which the statement `seqno` finishes; LONG_DDL_NONE: it is not the one that has begun.
static enum long_ddl_state finish(struct long_ddl *ddl, int64_t seqno) {
    pthread_mutex_lock(&ddl->lock);
    const bool is_it = ddl->state != LONG_DDL_NONE && ddl->run.seqno == seqno;
    if (is_it && ddl->state == LONG_DDL_RUNNING) {
        enter(ddl, LONG_DDL_FINISHING);
    }
    const enum long_ddl_state state = is_it ? ddl->state : LONG_DDL_NONE;
    pthread_mutex_unlock(&ddl->lock);
    return state;
}

static bool may_write_position(void *provider) {
    struct provider *p = provider;
    debug_sync(&p->debug_sync, DEBUG_SYNC_DDL_COMMITTED);
    return finish(p->long_ddl, p->long_ddl->run.seqno) != LONG_DDL_OPEN;
}

static const char *give_place_back(struct provider *p, struct table_set *tied) {
    struct long_ddl *ddl = p->long_ddl;
    pthread_mutex_lock(&ddl->lock);
    const char *obstacle = NULL;
    if (ddl->state != LONG_DDL_RUNNING || p->inconsistent) {
        obstacle = IS_NEEDLESS;
    } else if (!checkpoint_advance(&ddl->record.position)) {
        obstacle = "InnoDB does not take the statement's position";
    } else {
        enter(ddl, LONG_DDL_OPEN);
        passing_open(p->passing, tied);
        monitor_leave(&p->commit, ddl->run.seqno);
        monitor_leave(&p->apply, ddl->run.seqno);
    }
    pthread_mutex_unlock(&ddl->lock);
    return obstacle;
}

// Returns NULL, or why the statement stays closed. That may stand in `reason`.
static const char *try_to_open(struct provider *p, struct table_set *tied, char reason[OBSTACLE_MAX]) {
    struct long_ddl *ddl = p->long_ddl;
    const char *obstacle = ddl_settings_obstacle(p->options.ddl_pass_with_binlog);
    obstacle = obstacle ? obstacle : ddl_tables_find_tied(p->args.data_dir, ddl->record.names, &ddl->statement, tied);
    if (obstacle || !runs_until(ddl, 0)) {
        return obstacle ? obstacle : IS_NEEDLESS;
    }
    ddl->is_reported = true;
    if (!ddl_report_open(p, &ddl->run, reason)) {
        return reason;
    }
    ddl->is_recorded = true; // a write that fails may leave a file, too
    if (!ddl_record_write(p->args.data_dir, &ddl->record)) {
        snprintf(reason, OBSTACLE_MAX, "the file " DDL_RECORD_FILE " cannot be written in the data directory (%s)", strerror(errno));
        return reason;
    }
    debug_sync(&p->debug_sync, DEBUG_SYNC_DDL_RECORDED);
    return give_place_back(p, tied);
}

static void stay_closed(struct provider *p, const char *obstacle) {
    struct long_ddl *ddl = p->long_ddl;
    passing_stay_closed(p->passing);
    ddl->is_reported = true;
    ddl_report_phase(p, &ddl->run, DDL_BLOCKING, obstacle);
    if (ddl->statement.alters_table && obstacle != TURNED_OFF) {
        provider_log(p, WSREP_LOG_INFO, "DDL %lld (%s) stops all writers of this node until it ends, because %s. 'carillon alter' can "
                     "build indexes and rebuild tables node after node instead", (long long)ddl->run.seqno, ddl->run.words, obstacle);
    }
}

static void *open_when_long(void *provider) {
    struct provider *p = provider;
    struct long_ddl *ddl = p->long_ddl;
    const int64_t after = p->options.ddl_pass_after;
    if (!runs_until(ddl, after < PARK_FOREVER - ddl->run.began_at ? ddl->run.began_at + after : PARK_FOREVER)) {
        return NULL;
    }
    char reason[OBSTACLE_MAX];
    struct table_set tied = {0};
    server_thread_enter();
    const char *obstacle = ddl->obstacle ? ddl->obstacle : try_to_open(p, &tied, reason);
    if (!obstacle) {
        session_released(p);
        provider_log(p, WSREP_LOG_INFO, "DDL %lld (%s) has run for %lld ms: write sets of other tables pass it from now on",
                     (long long)ddl->run.seqno, ddl->run.words, (long long)((now_ns() - ddl->run.began_at) / MS));
        ddl->has_spare_applier = !ddl->run.is_own && server_start_applier();
    } else if (obstacle != IS_NEEDLESS) {
        stay_closed(p, obstacle);
    }
    server_thread_leave();
    table_set_free(&tied);
    return NULL;
}

// What must be known of the statement's tables and of its connection before it runs.
static const char *prepare(struct provider *p) {
    struct long_ddl *ddl = p->long_ddl;
    const char *obstacle = p->options.ddl_passing ? ddl->statement.obstacle : TURNED_OFF;
    obstacle = obstacle ? obstacle : ddl_tables_obstacle(p->args.data_dir, ddl->record.names);
    if (obstacle) {
        return obstacle;
    }
    if (!ddl_tables_hash(p->args.data_dir, ddl->record.names, &ddl->record.tables_hash)) {
        return "a .frm file of the statement's tables cannot be read";
    }
    return checkpoint_guard(may_write_position, p) ? NULL : "the provider cannot guard InnoDB's position in this version of the server";
}

void long_ddl_begin(struct provider *p, const struct ddl_record *write_set, const uint64_t *client) {
    struct long_ddl *ddl = p->long_ddl;
    pthread_mutex_lock(&ddl->lock);
    // The plugin has turns of its own. A statement from before this node left its group may still run.
    const bool begins = !has_plugin() && ddl->state == LONG_DDL_NONE;
    if (begins) {
        ddl->run = (struct ddl_run){write_set->position.seqno, now_ns(), ddl->statement.words, client != NULL, client ? *client : 0};
        enter(ddl, LONG_DDL_RUNNING);
    }
    pthread_mutex_unlock(&ddl->lock);
    if (!begins) {
        return;
    }
    ddl->record = *write_set;
    provider_group(p, &ddl->record.position.uuid);
    ddl_statement_read(&ddl->statement, write_set->data);
    ddl->obstacle = prepare(p);
    ddl->is_reported = ddl->is_recorded = ddl->has_spare_applier = false;
    parent_writes_watch(&ddl->statement, write_set->names);
    passing_begin(p->passing, ddl->run.seqno, write_set->names, !ddl->obstacle, ddl->statement.may_add_foreign_key);
    // Not by thread_start: an applier that the opener starts inherits its signal mask, which must be that of a server's thread.
    ddl->has_opener = pthread_create(&ddl->opener, NULL, open_when_long, p) == 0;
    if (!ddl->has_opener) {
        stay_closed(p, "no thread can be started");
    }
    debug_sync(&p->debug_sync, DEBUG_SYNC_DDL_BEGINS);
}

void long_ddl_finish(struct provider *p, int64_t seqno) { finish(p->long_ddl, seqno); }

void long_ddl_remove_record(struct provider *p, struct bytes names) {
    errno = EIO;
    if (!checkpoint_flush() || !ddl_tables_sync(p->args.data_dir, names) || !ddl_record_remove(p->args.data_dir)) {
        char reason[200];
        snprintf(reason, sizeof reason, "the end of a DDL statement cannot be forced to the disk, so that " DDL_RECORD_FILE
                 " may stay in the data directory (%s)", strerror(errno));
        saved_state_doubt(p);
        feed_fail(p, reason);
    }
}

void long_ddl_end(struct provider *p, int64_t seqno) {
    if (!has_plugin()) { // which tells definitions from its other isolated write sets
        catalog_forget();
    }
    struct long_ddl *ddl = p->long_ddl;
    const enum long_ddl_state state = finish(ddl, seqno);
    if (state == LONG_DDL_NONE) {
        return;
    }
    parent_writes_end_watch();
    checkpoint_unguard();
    if (ddl->has_opener) {
        pthread_join(ddl->opener, NULL);
    }
    if (ddl->is_recorded) {
        debug_sync(&p->debug_sync, DEBUG_SYNC_DDL_ENDED);
        long_ddl_remove_record(p, ddl->record.names);
    }
    if (ddl->is_reported) {
        ddl_report_phase(p, &ddl->run, DDL_ENDED, "");
    }
    if (state == LONG_DDL_OPEN) {
        hold_break(p->hold, INT64_MAX); // the data has changed at the seqno of the hold
        p->feed->spare_appliers += ddl->has_spare_applier;
        provider_log(p, WSREP_LOG_INFO, "DDL %lld has ended on this node after %lld ms, with InnoDB at seqno %lld", (long long)seqno,
                     (long long)((now_ns() - ddl->run.began_at) / MS), (long long)checkpoint_seqno());
    }
    pthread_mutex_lock(&ddl->lock);
    enter(ddl, LONG_DDL_NONE);
    pthread_mutex_unlock(&ddl->lock);
    passing_end(p->passing); // last, since the next statement may begin at once
}
