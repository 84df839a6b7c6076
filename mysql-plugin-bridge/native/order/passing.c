// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

#include "passing.h"

#include "base/park.h"
#include "base/wsrep_abi.h"

enum { BINLOG_FIRST_COMPRESSED_ROWS = 166, BINLOG_LAST_COMPRESSED_ROWS = 171 }; // MariaDB's, with log_bin_compress

void passing_init(struct passing *passing) {
    *passing = (struct passing){.open = PASSING_NONE_OPEN, .seqno = -1, .in_group = {-1, -1, -1}};
    pthread_mutex_init(&passing->lock, NULL);
}

void passing_destroy(struct passing *passing) {
    table_set_free(&passing->named);
    table_set_free(&passing->tied);
    pthread_mutex_destroy(&passing->lock);
}

static void call(struct ddl_waiter *waiter) {
    waiter->is_called = true;
    unpark(&waiter->is_called);
}

static void publish_and_unlock(struct passing *passing) {
    const bool is_held_by_group = passing->in_group.held >= 0 && passing->in_group.held >= passing->seqno;
    passing->may_hold = is_held_by_group || (passing->is_running && passing->may_open);
    for (struct ddl_waiter *waiter = passing->waiters; waiter; waiter = waiter->next) {
        call(waiter);
    }
    pthread_mutex_unlock(&passing->lock);
}

void passing_begin(struct passing *passing, int64_t seqno, struct bytes names, bool may_open, bool may_add_foreign_key) {
    pthread_mutex_lock(&passing->lock);
    passing->seqno = seqno;
    passing->is_running = true;
    passing->may_open = may_open;
    passing->may_add_foreign_key = may_add_foreign_key;
    table_set_free(&passing->named);
    table_set_free(&passing->tied);
    table_set_add_names(&passing->named, names);
    publish_and_unlock(passing);
}

void passing_stay_closed(struct passing *passing) {
    pthread_mutex_lock(&passing->lock);
    passing->may_open = false;
    publish_and_unlock(passing);
}

void passing_open(struct passing *passing, struct table_set *tied) {
    pthread_mutex_lock(&passing->lock);
    passing->tied = *tied;
    *tied = (struct table_set){0};
    passing->open = passing->seqno;
    publish_and_unlock(passing);
}

void passing_end(struct passing *passing) {
    pthread_mutex_lock(&passing->lock);
    passing->is_running = false;
    passing->open = PASSING_NONE_OPEN;
    publish_and_unlock(passing);
}

bool passing_has_statement(struct passing *passing) {
    pthread_mutex_lock(&passing->lock);
    const bool is_running = passing->is_running;
    pthread_mutex_unlock(&passing->lock);
    return is_running;
}

void passing_hear(struct passing *passing, struct ddl_in_group in_group) {
    pthread_mutex_lock(&passing->lock);
    passing->in_group = in_group;
    publish_and_unlock(passing);
}

static bool has_only_rows(struct bytes events) {
    for (struct bytes event; binlog_next(&events, &event);) {
        const int type = binlog_type(event);
        const bool is_compressed = type >= BINLOG_FIRST_COMPRESSED_ROWS && type <= BINLOG_LAST_COMPRESSED_ROWS;
        if (type != BINLOG_TABLE_MAP && !binlog_is_rows_v1(event) && !is_compressed && !binlog_is_remark(event)) {
            return false;
        }
    }
    return events.length == 0;
}

bool passing_is_plain(uint32_t flags, struct bytes names, struct bytes events) {
    const uint32_t whole = WSREP_FLAG_TRX_START | WSREP_FLAG_TRX_END;
    bool has_table = false;
    for (struct table_name name; names_next_table(&names, &name); has_table = true) {
        if (table_is_of_mysql(name)) {
            return false;
        }
    }
    return has_table && (flags & (whole | WSREP_FLAG_ISOLATION | WSREP_FLAG_TRX_PREPARE)) == whole && has_only_rows(events);
}

// If the statement had not begun when the monitor was read, `reached` is below its seqno anyway. If it has ended since, it has aborted
// every transaction with rows of the old table.
int64_t passing_last_seen(struct passing *passing, struct bytes names, int64_t reached) {
    if (!passing->may_hold) {
        return reached;
    }
    pthread_mutex_lock(&passing->lock);
    const bool is_outdated = passing->is_running && reached >= passing->seqno && table_set_meets(&passing->named, names);
    const int64_t last_seen = is_outdated ? passing->seqno - 1 : reached;
    pthread_mutex_unlock(&passing->lock);
    return last_seen;
}

static bool may_pass(const struct passing *passing, const struct ddl_waiter *waiter) {
    return waiter->is_plain && !table_set_meets(&passing->named, waiter->names) && !table_set_meets(&passing->tied, waiter->names);
}

// The statement needs its table's metadata lock, so it aborts every held transaction with rows of the old table. Not so one with rows of
// a table that is just becoming a parent. That transaction must fail, and does so at the statement's end, when a retry can succeed.
static bool is_held(const struct passing *passing, struct ddl_waiter *waiter) {
    if (passing->is_running && passing->may_add_foreign_key && waiter->changes_rows && !waiter->outdated_by &&
        table_set_meets(&passing->named, waiter->names)) {
        waiter->outdated_by = passing->seqno;
    }
    if (waiter->outdated_by && (waiter->outdated_by != passing->seqno || !passing->is_running)) {
        return false;
    }
    return passing->may_hold && !may_pass(passing, waiter);
}

static bool must_wait(const struct passing *passing, struct ddl_waiter *waiter) {
    switch (waiter->purpose) {
    case DDL_WAIT_TO_SEND: return is_held(passing, waiter);
    case DDL_WAIT_TO_COMMIT: return passing->open < waiter->seqno && !may_pass(passing, waiter);
    case DDL_WAIT_TO_READ: return passing->open <= waiter->seqno && passing->open != passing->in_group.unanswered;
    case DDL_WAIT_FOR_END: return passing->open != PASSING_NONE_OPEN;
    case DDL_WAIT_FOR_RELEASE: return passing->in_group.released < waiter->seqno;
    }
    return false;
}

static void unlist(struct passing *passing, struct ddl_waiter *waiter) {
    struct ddl_waiter **link = &passing->waiters;
    while (waiter->is_listed && *link != waiter) {
        link = &(*link)->next;
    }
    if (waiter->is_listed) {
        *link = waiter->next;
        waiter->is_listed = false;
    }
}

bool passing_must_wait(struct passing *passing, struct ddl_waiter *waiter) {
    pthread_mutex_lock(&passing->lock);
    const bool waits = must_wait(passing, waiter);
    waiter->is_called = false;
    if (!waits) {
        unlist(passing, waiter);
    } else if (!waiter->is_listed) {
        waiter->is_listed = true;
        waiter->next = passing->waiters;
        passing->waiters = waiter;
    }
    pthread_mutex_unlock(&passing->lock);
    return waits;
}

void passing_sleep(struct ddl_waiter *waiter, int64_t deadline) { park(&waiter->is_called, false, deadline); }

void passing_forget(struct passing *passing, struct ddl_waiter *waiter) {
    pthread_mutex_lock(&passing->lock);
    unlist(passing, waiter);
    pthread_mutex_unlock(&passing->lock);
}

bool passing_call(struct passing *passing, uint64_t connection, bool must_give_way) {
    bool is_unsent = false;
    pthread_mutex_lock(&passing->lock);
    for (struct ddl_waiter *waiter = passing->waiters; waiter; waiter = waiter->next) {
        if (connection != 0 && waiter->connection == connection) {
            waiter->must_give_way |= must_give_way;
            is_unsent = waiter->purpose == DDL_WAIT_TO_SEND;
            call(waiter);
        }
    }
    pthread_mutex_unlock(&passing->lock);
    return is_unsent;
}

bool passing_await(struct passing *passing, enum ddl_wait purpose, int64_t seqno, int64_t deadline) {
    struct ddl_waiter waiter = {.purpose = purpose, .seqno = seqno};
    if (purpose == DDL_WAIT_TO_READ && passing->open == PASSING_NONE_OPEN) {
        return true;
    }
    while (passing_must_wait(passing, &waiter)) { // which also takes the waiter off the list
        if (now_ns() >= deadline) {
            passing_forget(passing, &waiter);
            return false;
        }
        passing_sleep(&waiter, deadline);
    }
    return true;
}
