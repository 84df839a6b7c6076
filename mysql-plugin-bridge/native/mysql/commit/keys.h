// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

// The keys by which the group certifies what a MySQL server wrote: docs/internals/mysql.md, "Keys".
#ifndef CARILLON_MYSQL_KEYS_H
#define CARILLON_MYSQL_KEYS_H

#include "keys/row_keys.h"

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
