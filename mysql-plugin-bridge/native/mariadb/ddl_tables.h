// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

// The tables of a DDL statement as this server has them: their .frm files, and the tables that foreign keys tie to them.
// Functions that return a text return an obstacle, as a clause behind "because", or NULL.
#ifndef CARILLON_DDL_TABLES_H
#define CARILLON_DDL_TABLES_H

#include "write_set/tables.h"

struct ddl_statement;

// Hashes the .frm files of the tables in `names`. Every ALTER TABLE that changes a table writes a file with a new random version.
// False: a file cannot be read.
bool ddl_tables_hash(const char *data_dir, struct bytes names, uint64_t *hash);
// Called by the statement's own thread, before the statement runs.
const char *ddl_tables_obstacle(const char *data_dir, struct bytes names);
// Forces the names of the .frm files to the disk. False: errno says why not.
bool ddl_tables_sync(const char *data_dir, struct bytes names);
// Adds the tables whose write sets must not pass the statement (docs/internals/long-ddl.md, "What passes").
// It also tells the watch of parent_writes.h which of the names are only children.
const char *ddl_tables_find_tied(const char *data_dir, struct bytes names, const struct ddl_statement *statement, struct table_set *tied);

#endif
