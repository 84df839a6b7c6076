// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

// The keys of rows, from their events and their table's description: docs/internals/certification.md, "Keys of rows".
#ifndef CARILLON_KEYS_ROW_KEYS_H
#define CARILLON_KEYS_ROW_KEYS_H

#include "table.h"
#include "write_set/write_set.h"

// What the rows of an event do to foreign keys.
struct reference_changes {
    uint64_t named_parents;    // has key_bit of each key by which a row names a parent
    uint64_t new_parents;      // those by which a row gets a parent, or another one
    bool leaves_children;      // a row that others may refer to is deleted, or gets another key
    bool cascades;             // and a foreign key has an action for that
    bool has_unusual_identity; // the identity of an updated or deleted row has a text that is long, or is not ASCII
};

struct held_locks;

struct keys {
    struct write_set *ws;
    struct held_locks *locks; // gets the parents of new children; may be NULL
    bool is_mixed;   // they must also meet MariaDB's
    uint8_t lane;    // then this node's
    bool is_serial;  // it has effects that no key names, so nothing is applied beside it
    bool is_ordered; // it must have begun behind the commit of every earlier writer of its keys, also of this server
    bool is_partial; // a row lacks a column of a key
    bool failed;     // memory ran out
    bool has_unchecked_child; // a row gets a parent while foreign_key_checks is off
    bool has_counter_key;     // a row gets a value that only a KEY_COUNTER keeps from other nodes
    bool looks_for_children;  // InnoDB has looked for those of a row that is deleted, or gets another key
    struct reference_changes latest; // of the latest event
    struct text scratch;
};

// Keys share a bit if the table has more than 64.
static inline uint64_t key_bit(size_t number) { return UINT64_C(1) << number % 64; }
// An empty table stands for its database, and an empty row for its table.
void keys_add(struct keys *keys, const char *database, const char *table, struct bytes row, wsrep_key_type_t type);
void keys_add_whole(struct keys *keys, const char *database, const char *table, wsrep_key_type_t type);
// `type` is that of an event of version 2. Sets `latest`. False: the rows are malformed.
bool keys_add_images(struct keys *keys, const struct table *table, enum binlog_type type, struct rows rows);
// Whether MariaDB makes the same bytes of it. It names a parent by the index that the parent has, so only the primary one is sure.
bool key_is_like_mariadbs(const struct table *table, const struct key *key);

#endif
