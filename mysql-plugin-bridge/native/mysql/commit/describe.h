// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

// Reads a table's unique and foreign keys from the information schema, by queries that open no table of a user.
#ifndef CARILLON_MYSQL_DESCRIBE_H
#define CARILLON_MYSQL_DESCRIBE_H

#include "keys/table.h"
#include "mysql/server/sql.h"

// With one holder. NULL: `reason` says why there is none.
struct table *describe(struct sql *sql, const struct table_map *map, char *reason, size_t size);

#endif
