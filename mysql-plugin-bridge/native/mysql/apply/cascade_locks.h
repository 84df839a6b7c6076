// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

// A client's statement takes a metadata lock on each table that its cascades can reach, and applied rows take none. So the origin names
// those tables, and an applier locks them. Otherwise a cascade would change a table that another client has locked by LOCK TABLES.
#ifndef CARILLON_MYSQL_CASCADE_LOCKS_H
#define CARILLON_MYSQL_CASCADE_LOCKS_H

#include "mysql/server/sql.h"

// Adds the fields of an annotation for `tables`, which are names as in statement.h.
void cascade_locks_annotate(const struct text *tables, struct text *fields);
bool cascade_locks_are_named(const struct text *fields);
// The applier's transaction keeps the locks. False: see sql->error.
bool cascade_locks_take(const struct text *fields, struct sql *sql);

#endif
