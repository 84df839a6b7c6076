// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

// All foreign keys of the server, from InnoDB's dictionary. Only that knows a table's children without opening every table.
#ifndef CARILLON_FOREIGN_KEYS_H
#define CARILLON_FOREIGN_KEYS_H

#include <stdbool.h>
#include <stddef.h>

enum { ON_DELETE_CASCADE = 1, ON_DELETE_SET_NULL = 2, ON_UPDATE_CASCADE = 4, ON_UPDATE_SET_NULL = 8 };
enum { ON_DELETE = ON_DELETE_CASCADE | ON_DELETE_SET_NULL, ON_UPDATE = ON_UPDATE_CASCADE | ON_UPDATE_SET_NULL };
enum foreign_side { SIDE_CHILD, SIDE_PARENT };

struct foreign_table {
    char *path; // `database/table`, spelled as in the names of files
    char *database;
    char *name;
    char **columns;
};

struct foreign_key {
    char *id;
    struct foreign_table sides[2];
    size_t column_count;
    size_t columns_read;
    bool is_garbled; // the dictionary has cut a name off, or DDL was just changing the key. It may then lack names and columns
    unsigned actions;
};

struct foreign_keys {
    size_t count;
    struct foreign_key *all;
    const struct foreign_key **by_path[2];
};

struct foreign_key_range {
    const struct foreign_key *const *keys;
    size_t count;
};

// The queries take no metadata lock. False: they have failed. Call foreign_keys_free in both cases.
bool foreign_keys_read(struct foreign_keys *keys);
void foreign_keys_free(struct foreign_keys *keys);
// Those that have this table on that side.
struct foreign_key_range foreign_keys_of(const struct foreign_keys *keys, enum foreign_side side, const char *database, const char *table);

#endif
