// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

// Which write sets pass a long DDL statement, and who waits for that statement (docs/internals/long-ddl.md).
#ifndef CARILLON_PASSING_H
#define CARILLON_PASSING_H

#include "write_set/tables.h"

#include <pthread.h>
#include <stdatomic.h>

#define PASSING_NONE_OPEN INT64_MAX

// What the order says so far: the frame DDL_IN_GROUP. Each is a seqno, or -1.
struct ddl_in_group {
    int64_t held;
    int64_t released;
    int64_t unanswered;
};

enum ddl_wait {
    DDL_WAIT_TO_SEND,    // a write set of this server that has not been sent
    DDL_WAIT_TO_COMMIT,  // the write set `seqno`
    DDL_WAIT_TO_READ,    // a causal read that must see `seqno`
    DDL_WAIT_FOR_END,    // of any open statement
    DDL_WAIT_FOR_RELEASE // of the statement `seqno`
};

struct ddl_waiter {
    enum ddl_wait purpose;
    int64_t seqno;
    uint64_t connection; // 0: it is no client
    struct bytes names;  // of the write set
    bool is_plain;       // the write set passes a statement whose tables it does not name
    bool changes_rows;   // it is no DDL, so it can fail certification
    int64_t outdated_by; // not 0: it may not have met the foreign key that the statement with this seqno adds
    _Atomic bool must_give_way;
    _Atomic uint32_t is_called;
    bool is_listed;
    struct ddl_waiter *next;
};

struct passing {
    _Atomic bool may_hold; // false: nothing that is about to be sent must wait. Every commit reads it without the lock
    _Atomic int64_t open;  // the statement that write sets pass
    pthread_mutex_t lock;  // no other lock is taken under it
    int64_t seqno;         // of the latest statement, like the fields that follow
    bool is_running;
    bool may_open;
    bool may_add_foreign_key;
    struct table_set named; // by its keys
    struct table_set tied;  // empty before it opens
    struct ddl_in_group in_group;
    struct ddl_waiter *waiters;
};

void passing_init(struct passing *passing);
void passing_destroy(struct passing *passing);

// A statement begins here. If it `may_open`, clients are held back from now on.
void passing_begin(struct passing *passing, int64_t seqno, struct bytes names, bool may_open, bool may_add_foreign_key);
// It will not open after all.
void passing_stay_closed(struct passing *passing);
// Before its seqno is given back. Takes over `tied`.
void passing_open(struct passing *passing, struct table_set *tied);
void passing_end(struct passing *passing);
// Whether a statement runs, open or not.
bool passing_has_statement(struct passing *passing);
void passing_hear(struct passing *passing, struct ddl_in_group in_group);

// Whether a write set is a whole transaction of row events, and names no table of the database mysql.
bool passing_is_plain(uint32_t flags, struct bytes names, struct bytes events);
// The lastSeen of a write set with these names, for which the apply monitor had `reached` just before this call.
int64_t passing_last_seen(struct passing *passing, struct bytes names, int64_t reached);

// A waiter that must wait stays listed until this returns false, or until passing_forget.
bool passing_must_wait(struct passing *passing, struct ddl_waiter *waiter);
// Sleeps until something has changed since passing_must_wait, at most until `deadline` of now_ns().
void passing_sleep(struct ddl_waiter *waiter, int64_t deadline);
void passing_forget(struct passing *passing, struct ddl_waiter *waiter);
// Wakes the client `connection`, if it waits. Returns whether it waits with a write set that it has not sent.
bool passing_call(struct passing *passing, uint64_t connection, bool must_give_way);

// The whole wait of a thread that has no locks. False: `deadline` has passed.
bool passing_await(struct passing *passing, enum ddl_wait purpose, int64_t seqno, int64_t deadline);

#endif
