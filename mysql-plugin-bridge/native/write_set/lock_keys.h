// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

// The markers and probes that stand for a transaction's locks: docs/internals/locks.md.
#ifndef CARILLON_LOCK_KEYS_H
#define CARILLON_LOCK_KEYS_H

#include "held_locks.h"
#include "tables.h"
#include "write_set.h"

// What the node knows of the order when it makes the probes.
struct lock_outlook {
    int64_t applied;    // an applier that needed one of the locks up to here has had it
    int64_t received;
    int64_t unshielded; // own write sets up to it may have lost their locks before they were committed
    int64_t (*latest_marker)(struct table_name table); // no write set of another node between that seqno and `received` has a marker there
    bool is_alone;      // no other node has written since the first lock, so one probe is enough
    bool is_last;       // the write set will not be sent again
    bool is_of_ddl; // whose names must be only those that it changes
};

// All of these return false if memory ran out. This one adds WS_NOTE_MARKERS to `notes` if the write set has any that outlast an applier.
bool lock_keys_add_markers(const struct held_locks *locks, struct write_set *ws, uint32_t *notes);
bool lock_keys_add_probes(const struct held_locks *locks, const struct lock_outlook *outlook, struct write_set *ws);
// For a table of LOCK TABLES.
bool lock_keys_probe_table(const char *database, const char *table, const struct lock_outlook *outlook, struct write_set *ws);
// The transaction has changed rows of that table that its keys do not name as their readers do.
bool lock_keys_mark_unknown_changes(struct write_set *ws, const char *database, const char *table);
// It has locked a row of that table as a parent. `name` is as for held_table_row, or empty.
bool lock_keys_mark_parent(struct write_set *ws, const char *database, const char *table, wsrep_buf_t name);

#endif
