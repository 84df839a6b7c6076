// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

// Tables of other engines than InnoDB. Their DDL goes to all nodes, but each node has its own rows. So clients may write only those that
// carillon.local_tables names.
#ifndef CARILLON_MYSQL_OTHER_ENGINES_H
#define CARILLON_MYSQL_OTHER_ENGINES_H

#include "mysql/server/sql.h"

// In the annotation of such DDL. It has happened before the group is asked, so a node on which it fails goes on without it.
#define OTHER_ENGINES_FIELD "other_engine"

bool other_engines_is_local(const char *database, const char *table);
// Gives the client an error with the command that converts the table.
void other_engines_refuse(const char *database, const char *table);
// Before a statement writes rows; its tables are open. False: the client has its error.
bool other_engines_allow_write(THD *thread, const struct observed *observed);
// Before DDL on such a table. False: the client has its error.
bool other_engines_allow_ddl(THD *thread);

// The server logs a TRUNCATE when it first opens a MEMORY table after its start. In a thread of the plugin that would get a GTID of this
// server alone. So the node opens these tables before it joins, and rolls back the commits for which the second function returns true.
bool other_engines_open_memory_tables(struct sql *sql);
bool other_engines_is_opening(void);

#endif
