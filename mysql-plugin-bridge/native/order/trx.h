// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

// Transactions of this server, from their first key to their release.
#ifndef CARILLON_TRX_H
#define CARILLON_TRX_H

#include "base/monitors.h"
#include "guard/row_time_zone.h"
#include "session/calls.h"
#include "write_set/write_set.h"

#include <sys/types.h>

struct client;
struct event;
struct provider;

enum { HANDLE_LOCAL = 0x4c, HANDLE_REMOTE = 0x52 };

enum trx_state {
    TRX_EXECUTING = 0,
    TRX_REPLICATING,    // sent, or about to be; no verdict read yet
    TRX_CERTIFIED,      // ordered, to be committed
    TRX_FAILED,         // ordered, not to be committed: it only passes the order
    TRX_MUST_REPLAY,    // ordered and certified, but rolled back by brute force
    TRX_REPLAYING,
    TRX_COMMITTING,     // has entered the commit order
    TRX_ORDERED_COMMIT, // has left it
    TRX_ABORTING        // not ordered and never will be
};

struct trx {
    uint32_t kind;
    enum trx_state state;
    pthread_mutex_t lock;
    uint64_t id;
    uint64_t connection_id;
    _Atomic uint64_t client;     // its connection, from its first key on (rivals.h)
    _Atomic uint64_t table_bits; // has a bit for each table of its keys
    pid_t os_thread;     // that has sent its write set; like the next, it is written before the verdict
    uint64_t sent_bytes; // of rows
    bool listed;
    bool must_abort;
    bool refused; // by certification
    int64_t aborted_by; // seqno, where that has one
    bool commit_left; // this write set's place in the commit order is given back
    bool apply_left;
    bool ticketed;
    bool wakes_once; // its client sleeps until it has both its verdict and its turn to commit
    bool has_failed_replay;
    bool is_unlogged; // it keeps its turn until it is released (unlogged_commit.h)
    uint32_t flags;
    int64_t seqno;
    int64_t depends_on;
    uint64_t order; // the place `seqno` is of the order that began as this one
    int64_t previous_seqno; // of the fragment before
    int64_t fence;          // it fails if this node was absent from a view after this seqno (named_locks.h)
    int64_t seen_at_most;   // it may not have seen what the server committed after this seqno
    int64_t drew_keys_after; // the server was at this seqno when it first generated a key for the transaction
    bool has_counter_key;   // see row_keys.h
    bool is_unshielded;     // no lock keeps it from overwriting what it has not seen of this server's own
    bool has_mixed_keys;    // the group was mixed when it began to get keys
    bool has_missed_foreign_key; // perhaps, so it must not commit (parent_writes.h)
    uint64_t known_additions;    // of foreign keys (parent_writes.h)
    int64_t lacks_gap_locks_since; // a query id (unchecked_rows.h)
    int64_t described_after;       // the seqno, and catalog_changes(), when the keys of its rows were made (lacking_keys.h)
    uint64_t described_as_of;
    bool has_unchecked_rows;
    bool has_unprotected_fragment; // with updates or deletes, and without gap locks
    bool fills_in_bulk;          // InnoDB fills an empty table without undo records for its rows
    uint64_t fragment_query_id;  // statements with lower ids began before its latest fragment
    struct client *locker;       // whose locks its last write set stands for; NULL: nobody's (locked_commit.h)
    uint64_t ticket;
    struct row_time_zone time_zone;
    struct call call;
    struct waiter commit_waiter;
    struct write_set ws;
    struct trx *next;
};

// What apply_cb gets as a handle for a write set of another node.
struct remote {
    uint32_t kind;
    int64_t seqno; // of a batch: that of its first member
    bool commit_left;
    const struct event *event; // of a batch: one that stands for all members
    bool is_sampled;           // for the proof that batches need
    enum { BATCH_OPEN, BATCH_ROLLED_BACK, BATCH_COMMITTING, BATCH_COMMITTED } outcome;
    bool gives_way;     // the server rolls it back for an earlier write set, and gets it again (applier_commit.h)
    int64_t began_at;
    int64_t applied_at; // before the prepare for a binary log; 0: there was none
    int64_t arrived_at; // at the commit order; 0: it has not
    int64_t entered_at;
};

enum { TRX_SHARDS = 64, TRX_BUCKETS = 64, TRX_POOL_MAX = 16 };

struct trx_shard {
    pthread_mutex_t lock;
    struct trx *buckets[TRX_BUCKETS];
    struct trx *pool;
    uint32_t pooled;
    _Alignas(64) char pad[1];
};

struct trx_table {
    struct trx_shard shards[TRX_SHARDS];
    _Atomic int64_t count;
};

void trx_table_init(struct trx_table *table);
void trx_table_destroy(struct trx_table *table);
struct trx *trx_new(struct provider *p, uint64_t id, bool listed);
// As it was before its first write set, but for its number and keys.
void trx_begin_again(struct trx *trx);
bool trx_must_abort(struct trx *trx);
// Looks whether a table of the transaction has become a parent meanwhile. Returns has_missed_foreign_key.
bool trx_misses_foreign_key(struct trx *trx);
void trx_release(struct provider *p, struct trx *trx);
struct trx *trx_of(struct provider *p, const wsrep_ws_handle_t *handle);
// For another thread than its owner: the transaction of that number, which is not released until trx_unpin. NULL: there is none.
struct trx *trx_pin(struct provider *p, uint64_t id);
void trx_unpin(struct provider *p, const struct trx *trx);
// Calls `visit` with each listed transaction, under that transaction's lock.
void trx_each(struct provider *p, void (*visit)(struct trx *trx, void *argument), void *argument);
// The verdict was read: the transaction is ordered from now on. Called with calls.lock given back, before anything later is read.
void trx_verdict(struct provider *p, struct trx *trx, int64_t seqno, int64_t depends_on, bool conflict);
void trx_meta(struct provider *p, const struct trx *trx, wsrep_trx_meta_t *meta);
void meta_undefined(wsrep_trx_meta_t *meta);

#endif
