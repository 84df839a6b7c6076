// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

// Places where tests let threads wait, under the names of Galera's debug builds (docs/internals/testing.md): option `dbug=d,NAME` switches
// one on, `dbug=` all off, `signal=NAME` lets those that wait there go on, and wsrep_debug_sync_waiters names them. Whoever passes while
// all are off reads one variable that nobody writes.
//
// Of those that MariaDB's tests use, ist_sender_send_after_get_buffers has no place here: no thread of a server sends what a returning node
// missed. It takes that from the logs of any members, whose sidecars would stop the whole group if they waited.
#ifndef CARILLON_DEBUG_SYNC_H
#define CARILLON_DEBUG_SYNC_H

#include <pthread.h>
#include <stdatomic.h>
#include <stdbool.h>
#include <stdint.h>

// Ascending by name, as the status variable has them.
enum debug_sync_point {
    DEBUG_SYNC_ABORT_TRX_END, // a victim was told that it is one
    DEBUG_SYNC_AFTER_CERTIFY_APPLY_MONITOR_ENTER,
    DEBUG_SYNC_AFTER_REPLICATE,      // a client's write set is ordered, and the verdict on it known
    DEBUG_SYNC_AFTER_SHIFT_TO_JOINING, // a server is to ask for a snapshot
    DEBUG_SYNC_APPLY_MONITOR_MASTER_ENTER,
    DEBUG_SYNC_APPLY_MONITOR_SLAVE_ENTER, // an applier has another node's write set
    DEBUG_SYNC_BEFORE_CERTIFY_APPLY_MONITOR_ENTER,
    DEBUG_SYNC_BEFORE_LOCAL_COMMIT_MONITOR_ENTER,
    DEBUG_SYNC_BEFORE_REPLICATE,
    DEBUG_SYNC_BEFORE_SEND_STATE_REQUEST, // the server has told what a donor must know
    DEBUG_SYNC_BATCH_FAILED,         // ours: the server has rolled back a batch, and is about to write its position
    DEBUG_SYNC_BATCH_MEMBER_RETRIED, // ours: a member of that batch has been applied alone
    DEBUG_SYNC_BATCH_POSITION,       // ours: the server has written that position, and has none of the members
    DEBUG_SYNC_COMMAND_BEGINS,       // ours: MariaDB has read a command within a transaction, and is about to forget earlier kills
    DEBUG_SYNC_DDL_BEGINS,           // ours, like the next three: docs/internals/long-ddl.md
    DEBUG_SYNC_DDL_COMMITTED,
    DEBUG_SYNC_DDL_ENDED,
    DEBUG_SYNC_DDL_RECORDED,
    DEBUG_SYNC_COMMIT_MONITOR_MASTER_ENTER, // a client is about to wait for its turn to commit
    DEBUG_SYNC_COMMIT_MONITOR_SLAVE_ENTER,  // an applier is
    DEBUG_SYNC_AFTER_PIECE_SENT, // of a client's write set, which may be the only one: nobody has an answer yet
    DEBUG_SYNC_LOCAL_MONITOR_MASTER_ENTER,
    DEBUG_SYNC_LOCAL_MONITOR_SLAVE_ENTER,
    DEBUG_SYNC_PROCESS_PRIMARY_CONFIGURATION, // the server is to hear of a primary view
    DEBUG_SYNC_AFTER_MISSED_APPLIED, // an applier is done with a write set, and the node is not in sync yet
    DEBUG_SYNC_POINTS
};

struct debug_sync {
    _Atomic uint32_t on;  // a bit for each
    _Atomic bool visible; // among the status variables
    pthread_mutex_t lock; // what follows
    pthread_cond_t signalled;
    uint64_t signals[DEBUG_SYNC_POINTS];
    uint32_t waiting[DEBUG_SYNC_POINTS];
};

// Visible from the beginning where the environment has CARILLON_SYNC_POINTS: tests look for the status variable before they use it.
bool debug_sync_init(struct debug_sync *sync);
void debug_sync_destroy(struct debug_sync *sync);
// Does what `text`, options in the server's syntax, says of `dbug` and `signal`.
void debug_sync_set(struct debug_sync *sync, const char *text);
// All off, and nobody waits any more.
void debug_sync_release(struct debug_sync *sync);
// Names of those where somebody waits, once for each, from malloc; NULL: not visible.
char *debug_sync_waiters(struct debug_sync *sync);
void debug_sync_wait(struct debug_sync *sync, enum debug_sync_point at);

static inline bool debug_sync_is_on(struct debug_sync *sync, enum debug_sync_point at) {
    return atomic_load_explicit(&sync->on, memory_order_relaxed) & 1u << at;
}

// Tests that use Galera's points expect one applier for each write set.
static inline bool debug_sync_holds_appliers(struct debug_sync *sync) {
    const uint32_t of_batches = 1u << DEBUG_SYNC_BATCH_FAILED | 1u << DEBUG_SYNC_BATCH_MEMBER_RETRIED | 1u << DEBUG_SYNC_BATCH_POSITION;
    const uint32_t of_ddl =
        1u << DEBUG_SYNC_DDL_BEGINS | 1u << DEBUG_SYNC_DDL_COMMITTED | 1u << DEBUG_SYNC_DDL_ENDED | 1u << DEBUG_SYNC_DDL_RECORDED;
    return atomic_load_explicit(&sync->on, memory_order_relaxed) & ~(of_batches | of_ddl);
}

static inline void debug_sync(struct debug_sync *sync, enum debug_sync_point at) {
    if (debug_sync_is_on(sync, at)) {
        debug_sync_wait(sync, at);
    }
}

#endif
