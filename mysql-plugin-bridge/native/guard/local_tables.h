// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

// carillon.local_tables: the tables that clients may write although their rows stay on one node.
#ifndef CARILLON_GUARD_LOCAL_TABLES_H
#define CARILLON_GUARD_LOCAL_TABLES_H

#include "catalog.h"

struct provider;

enum locality {
    LOCALITY_FORBIDDEN,
    LOCALITY_BY_ENGINE, // the option is `all`
    LOCALITY_NAMED
};

// `list` is `all`, `none`, or DATABASE.TABLE with commas between them. A * stands for any characters, and backticks do not count.
enum locality local_tables_match(const char *list, struct object_name table);
enum locality local_tables_locality(struct provider *p, struct object_name table);
// Whether wsrep_mode has the server replicate the rows of that engine, which is not InnoDB.
bool local_tables_mode_replicates(int engine);

#endif
