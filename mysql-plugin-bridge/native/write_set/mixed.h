// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

// A group of both MySQL and MariaDB: docs/internals/mysql.md, "Mixed groups".
#ifndef CARILLON_MIXED_H
#define CARILLON_MIXED_H

#include "base/wsrep_abi.h"

#include <stdatomic.h>

struct provider;
struct table_map;
struct text;
struct write_set;

// The first byte of a row's key, as MariaDB has the first two.
enum { KEY_OF_PRIMARY = 0, KEY_OF_UNIQUE = 1, KEY_OF_LANE = 0xFD };
enum { MIXED_LANES = 8, MIXED_TABLES_KEPT = 1024, MIXED_REASON_BYTES = 400 };

#define MIXED_NO_DEFINITIONS "A group of MySQL and MariaDB replicates rows only. Change definitions when it has one kind of server again"

struct mixed {
    _Atomic bool is_on;
    _Atomic int oldest_mysql; // among the members of the latest primary view, such as 80402; 0: none, or the sidecar does not say
    _Atomic int newest_mysql;
    _Atomic uint64_t tables[MIXED_TABLES_KEPT]; // what is known of a table, with the number that the server has for its definition
};

// Adds the first field of the query's row, if it has one, to `answer`. False: `answer` says why the server gave none.
typedef bool mixed_ask(const char *query, struct text *answer);

// From a primary view on.
void mixed_set(struct provider *p, bool is_on);
// MySQL takes one lane of a table, and MariaDB refers to all: so they conflict, and servers of one kind do not.
bool mixed_append_lane(struct write_set *ws, wsrep_buf_t database, wsrep_buf_t table, uint8_t lane, wsrep_key_type_t type);
// Whether this node may write to the table; else `reason` is for the client.
bool mixed_may_write(struct provider *p, const struct table_map *map, mixed_ask *ask, char reason[MIXED_REASON_BYTES]);

#endif
