// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

// Some DDL is safe only on an empty table. The origin asks before the statement has its place in the order, and another client may insert
// a row in between. So every node asks again at that place, where all have the same rows.
#ifndef CARILLON_GUARD_EMPTY_TABLE_H
#define CARILLON_GUARD_EMPTY_TABLE_H

#include "catalog.h"
#include "mariadb/query_event.h"

void empty_table_add_note(struct object_name table, struct text *notes);
// Whether the statement has such a note, and its table has rows.
bool empty_table_has_got_rows(const struct query_event *found);

#endif
