// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

// Descriptions of the tables that clients write to, from the server's information schema.
#ifndef CARILLON_MYSQL_CATALOG_H
#define CARILLON_MYSQL_CATALOG_H

#include "keys/catalog.h"

// The caller's transaction has written to the table, so its definition stands still. NULL: `reason` says why there is none.
struct table *catalog_take(const struct table_map *map, char *reason, size_t size);

#endif
