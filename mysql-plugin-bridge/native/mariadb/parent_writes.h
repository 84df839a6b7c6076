// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

// Finds writes to a parent table that have missed the foreign key of a child, because DDL was replacing that child or adding the key.
// The other nodes would apply such a write with the key (docs/internals/long-ddl.md).
#ifndef CARILLON_PARENT_WRITES_H
#define CARILLON_PARENT_WRITES_H

#include "ddl_statement.h"
#include "write_set/tables.h"

// A DDL statement begins. Its `names` are the tables that it changes, their parents, and in some versions their children.
void parent_writes_watch(const struct ddl_statement *statement, struct bytes names);
// These of its names have turned out to be no parents. Takes over `tables`.
void parent_writes_exempt(struct table_set *tables);
// That statement has ended.
void parent_writes_end_watch(void);
// The calling thread has just changed a row of `table`.
bool parent_write_may_have_missed_key(struct table_name table);
// Whether any of a transaction's `names` may have become a parent since the last call for that transaction. Call it before each new key,
// and when the transaction is sent. `known_additions` is the transaction's; it may have any value while there are no names.
bool parent_writes_precede_new_key(struct bytes names, uint64_t *known_additions);
// The keys of a cascade have InnoDB's spelling, which is that of the files.
uint64_t table_hash_in_innodb(struct table_name table);

#endif
