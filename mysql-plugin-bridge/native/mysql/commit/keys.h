// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

// The keys by which the group certifies what a MySQL server wrote: docs/internals/mysql.md, "Keys".
#ifndef CARILLON_MYSQL_KEYS_H
#define CARILLON_MYSQL_KEYS_H

#include "base/text.h"
#include "table.h"
#include "write_set/write_set.h"

// What the rows of an event do to foreign keys.
struct reference_changes {
    bool refers_anew;   // a row gets a parent, or another one
    bool leaves_children; // a row that others may refer to is deleted, or gets another key
};

struct keys {
    struct write_set *ws;
    bool is_mixed;   // they must also meet MariaDB's
    uint8_t lane;    // then this node's
    bool is_serial;  // it has effects that no key names, so nothing is applied beside it
    bool is_ordered; // it must have begun behind the commit of every earlier writer of its keys, also of this server
    bool is_partial; // a row lacks a column of a key
    bool failed;     // memory ran out
    bool has_unchecked_child; // a row gets a parent while foreign_key_checks is off
    bool looks_for_children;  // InnoDB has looked for those of a row that is deleted, or gets another key
    struct reference_changes latest; // of the latest event
    struct text scratch;
};

// Once for each table that a transaction writes to.
void keys_add_table(struct keys *keys, const struct table *table);
// False: the event is malformed.
bool keys_add_rows(struct keys *keys, const struct table *table, struct bytes event);
// `names` as in statement.h.
void keys_add_definition(struct keys *keys, const struct text *names);
void keys_add_turn(struct keys *keys, const struct text *names);
// Of two nodes that send the same transaction of a source, the second gets a conflict.
void keys_add_source_gtid(struct keys *keys, const char *gtid);

#endif
