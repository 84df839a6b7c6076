// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

// Remembers the descriptions of the tables that clients write to.
#ifndef CARILLON_KEYS_CATALOG_H
#define CARILLON_KEYS_CATALOG_H

#include "table.h"

// The caller becomes a holder. NULL: there is none, and `as_of` is for catalog_keep.
struct table *catalog_find(const struct table_map *map, uint64_t *as_of);
// Does nothing if a definition has changed since catalog_find. The caller stays a holder.
void catalog_keep(const struct table_map *map, struct table *table, uint64_t as_of);
void catalog_give_back(struct table *table);
// Some definition has changed. Through foreign keys that concerns tables which the server does not read anew.
void catalog_forget(void);
// How often that has happened.
uint64_t catalog_changes(void);
uint64_t catalog_changes_by_other_threads(void);

#endif
