// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

#include "catalog.h"

#include "describe.h"
#include "mysql/server/errand.h"

#include <stdio.h>

struct lookup {
    const struct table_map *map;
    struct table *table;
    char *reason;
    size_t size;
};

static bool look_up(struct sql *sql, void *context) {
    struct lookup *lookup = context;
    uint64_t as_of;
    lookup->table = catalog_find(lookup->map, &as_of); // whoever was before in line may have wanted the same
    if (!lookup->table) {
        lookup->table = describe(sql, lookup->map, lookup->reason, lookup->size);
        if (lookup->table) {
            catalog_keep(lookup->map, lookup->table, as_of);
        }
    }
    return lookup->table != NULL;
}

struct table *catalog_take(const struct table_map *map, char *reason, size_t size) {
    uint64_t as_of;
    struct lookup lookup = {map, catalog_find(map, &as_of), reason, size};
    if (!lookup.table) {
        snprintf(reason, size, "the server shuts down");
        errand_run(look_up, &lookup);
    }
    return lookup.table;
}
