// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

// The locks in InnoDB that a transaction holds, as far as they matter to other nodes: docs/internals/locks.md. Nothing here knows a server.
// A lock is early if the application may count on having waited for its former holder.
#ifndef CARILLON_HELD_LOCKS_H
#define CARILLON_HELD_LOCKS_H

#include "base/wsrep_abi.h"

#include <stdbool.h>

// Further rows count as unknown.
enum { HELD_ROWS_MAX = 1024, HELD_NAME_BYTES = 256, ROW_NAME_BYTES_MAX = 4096, ROW_UNKNOWN = 0 };

struct held_table {
    uint64_t hash;
    int64_t since;          // how far the server was at the first lock
    int64_t unknown_rows;   // that are locked, and not changed
    int64_t open_lookups;   // that have found a row, and may have locked the gap before it
    int64_t duplicates;     // rows that a write has met, and that the server has not read
    bool has_gaps;          // so any write to the table may need one of its locks
    bool has_failed_foreign_key; // so it has looked at some other table
    bool has_unknown_changes;
    bool has_unknown, has_early_unknown;
    bool has_writes, has_early_writes;
    bool is_early_parent; // of a row whose key for it is not the parent's own
    uint8_t lengths[2];
    char names[2][HELD_NAME_BYTES];
};

struct held_row {
    uint64_t hash; // that of the key of the row's writers
    int64_t since;
    uint32_t table;
    bool is_exclusive;
    bool is_changed;
    bool is_early;
    bool is_parent; // only the check of a foreign key has locked it
};

// All zero is the empty set.
struct held_locks {
    struct held_table *tables;
    uint32_t table_count, table_capacity;
    struct held_row *rows;
    uint16_t *index; // hash table over the rows: number of the row + 1
    uint32_t row_count;
    uint32_t early_count; // the first rows, which are early
    // What the latest read or write has added, and to which table.
    enum { LATEST_NOTHING, LATEST_ROW, LATEST_UNKNOWN_ROW, LATEST_DUPLICATE } latest;
    uint32_t latest_table;
    bool has_snapshot;
    bool may_have_undone_changes;
    bool is_under_table_locks;
    bool has_failed; // memory ran out, so the transaction must not commit
};

void held_locks_clear(struct held_locks *locks);
void held_locks_free(struct held_locks *locks);
// The pointer is valid until the next call. NULL: memory ran out.
struct held_table *held_locks_table(struct held_locks *locks, const char *database, const char *name, int64_t now);
void held_table_names(const struct held_table *table, wsrep_buf_t names[2]);
// `name` is a zero, and the values of the row's primary key.
uint64_t held_table_row(const struct held_table *table, wsrep_buf_t name);
static inline bool held_locks_are_full(const struct held_locks *locks) { return locks->row_count == HELD_ROWS_MAX; }

// In the following functions `row` is from held_table_row, or ROW_UNKNOWN.
void held_locks_read(struct held_locks *locks, struct held_table *table, uint64_t row, bool is_exclusive, int64_t now);
void held_locks_change(struct held_locks *locks, struct held_table *table, uint64_t row, int64_t now);
// A write has failed for a row with the same unique key.
void held_locks_meet_duplicate(struct held_locks *locks, struct held_table *table);
// The engine has unlocked the row that it has read last.
void held_locks_drop_latest(struct held_locks *locks, struct held_table *table);
// All locks so far become early. Writes count only where a read of one moment follows, since their probe finds any gap of the table.
void held_locks_make_early(struct held_locks *locks, bool with_writes);
// A row of `child` has got a parent, with that name or without one. The server does not tell when InnoDB has locked it.
void held_locks_add_parent(struct held_locks *locks, const char *const child[2], const char *const parent[2], wsrep_buf_t name);

#endif
