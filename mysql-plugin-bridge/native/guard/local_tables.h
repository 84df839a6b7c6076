// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

// carillon.local_tables: the tables that clients may write although their rows stay on one node.
#ifndef CARILLON_GUARD_LOCAL_TABLES_H
#define CARILLON_GUARD_LOCAL_TABLES_H

#include "catalog.h"

struct provider;

enum locality {
    LOCALITY_FORBIDDEN,
    LOCALITY_BY_DEFAULT, // the option is `all`
    LOCALITY_NAMED
};

// `list` is `all`, `none`, or DATABASE.TABLE with commas between them. A * stands for any characters, and backticks do not count.
enum locality local_tables_match(const char *list, struct object_name table);
enum locality local_tables_locality(struct provider *p, struct object_name table);
// Whether wsrep_mode has the server replicate the rows of that engine, which is not InnoDB.
bool local_tables_mode_replicates(int engine);
// A client writes a table that is local by default.
void local_tables_note_write(const struct provider *p, struct object_name table);
// Adds a line as protections_describe_off does, if clients have written tables that are still local only by default.
void local_tables_describe(struct provider *p, struct text *out);

#endif
