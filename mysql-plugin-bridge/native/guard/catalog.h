// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

// Questions to the server about a table, a view or a routine.
#ifndef CARILLON_GUARD_CATALOG_H
#define CARILLON_GUARD_CATALOG_H

#include "base/text.h"

enum { CATALOG_UNKNOWN = -1 };

// A query for catalog_ask: whether a foreign key of the table changes its rows when those of a parent change.
#define HAS_CASCADE                                                                                                                        \
    "SELECT MAX(CONCAT(update_rule, delete_rule) RLIKE 'CASCADE|SET') FROM information_schema.referential_constraints "                    \
    "WHERE constraint_schema = %d AND table_name = %n"

struct object_name {
    const char *database;
    const char *name;
};

// Runs a query for a number, in which each % stands for a part of the object's name: %d and %n are its database and name as strings, %t
// is its quoted name, and %% is a percent sign. Returns CATALOG_UNKNOWN for no row, NULL or an error. The query waits for no lock.
long catalog_ask(struct object_name object, const char *query);
// The same for a text, which it adds to `answer`. False: the query has failed.
bool catalog_read(struct object_name object, const char *query, struct text *answer);

#endif
