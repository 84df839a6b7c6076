// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

// ALTER TABLE numbers rows in the order in which a server has stored them, and from its own counter if the table has one. An applier gives
// its table the origin's order and counter before it runs such a statement.
#ifndef CARILLON_MYSQL_NUMBERING_H
#define CARILLON_MYSQL_NUMBERING_H

#include "mysql/server/sql.h"

// The names in the statement's annotation.
#define NUMBERING_DATABASE "numbered_database"
#define NUMBERING_TABLE "numbered_table"
#define NUMBERING_ORDER "row_order"
#define NUMBERING_COUNTER "row_counter"

// The order of so many rows has 64 MB.
enum { NUMBERING_ROWS_MAX = 4000000, NUMBERING_DIGITS = 16 };

// Adds NUMBERING_DIGITS of the hash of each row, in the order of the table. It stops after one row more than NUMBERING_ROWS_MAX.
bool numbering_read_order(struct sql *sql, const char *database, const char *table, struct text *order);
// These do nothing for other DDL. Between them the table is locked. After a failure replay_undo unlocks it, and turns the binary log on.
bool numbering_prepare(struct sql *sql, const struct text *annotation);
bool numbering_finish(struct sql *sql, const struct text *annotation);

#endif
