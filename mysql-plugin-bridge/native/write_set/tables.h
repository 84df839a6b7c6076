// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

// The tables in a write set's section of names, and sets of tables.
#ifndef CARILLON_TABLES_H
#define CARILLON_TABLES_H

#include "binlog.h"

#include <string.h>

struct table_name {
    struct bytes database;
    struct bytes table;
};

static inline struct table_name table_name_of(const char *database, const char *table) {
    return (struct table_name){{(const uint8_t *)database, strlen(database)}, {(const uint8_t *)table, strlen(table)}};
}

// Takes the next table from a section of names, and skips databases. False: there is none.
bool names_next_table(struct bytes *rest, struct table_name *name);
// Names that differ only in the case of ASCII letters have the same hash.
uint64_t table_hash(struct table_name name);
bool table_is_of_mysql(struct table_name name);

// It has hashes, so it may seem to have a table that nobody added. All zero is the empty set.
struct table_set {
    uint64_t *hashes; // ascending
    size_t count;
    size_t capacity;
    bool failed; // memory ran out, and it counts as having every table
};

// Returns whether the set has grown.
bool table_set_add(struct table_set *set, uint64_t hash);
void table_set_add_names(struct table_set *set, struct bytes names);
bool table_set_has(const struct table_set *set, uint64_t hash);
// Whether the set has any table of this section of names.
bool table_set_meets(const struct table_set *set, struct bytes names);
void table_set_free(struct table_set *set);

#endif
