// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

// Reads from InnoDB's handlers what no interface tells. The places change between releases, so the provider learns them: it lets the
// server's own functions work on a decoy, and looks where they write.
#ifndef CARILLON_HANDLER_LAYOUT_H
#define CARILLON_HANDLER_LAYOUT_H

#include "mariadb/handler.h"
#include "write_set/held_locks.h"

enum row_lock { ROW_LOCK_SHARED = 2, ROW_LOCK_EXCLUSIVE = 3 }; // as InnoDB numbers them

struct row_naming {
    uint16_t length; // of the primary key; 0: the table has none, so its rows have other names on other nodes
    uint16_t skipped;
};

// `methods` are InnoDB's. After false the other functions must not be called.
bool handler_layout_learn(void *const *methods, void *session);
// The place of the method that gives back the lock of the row that was read last, or -1.
int handler_layout_unlock_method(void);

// Any other number than those of row_lock: the handler's reads take no locks.
unsigned handler_row_lock(const struct handler *handler);
// The bytes of those parts of the primary key, which the table must have.
unsigned handler_key_length(const struct handler *handler, uintptr_t parts);
// The server has given the handler that row. Call it before the next two.
void handler_note_row(const struct handler *handler, const void *row);
// The handler has read `row`. `is_partitioned` is only for MySQL's handler of a whole partitioned table.
struct row_naming handler_naming(struct handler *handler, const void *row, bool is_partitioned);
// As held_table_row.
uint64_t handler_name_row(struct handler *handler, struct row_naming naming, const void *row, const struct held_table *table);

#endif
