// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

// Without a primary key an applier looks for all rows of an event at once, and changes them in the order in which it finds them.
#ifndef CARILLON_MYSQL_KEYLESS_H
#define CARILLON_MYSQL_KEYLESS_H

#include "keys/table.h"

// Whether that may break a unique or foreign key which the origin's order has kept, or miss a row that the event changes twice.
bool keyless_depends_on_order(const struct table *table, struct bytes event);
// Whether an applier may change another row than the origin has. In a table with a functional index it does not compare which columns are
// NULL, so it takes NULL for an empty string, and (NULL, 0) for (0, NULL).
bool keyless_may_be_mistaken(const struct table *table, struct bytes event);
// Adds an event for each row.
void keyless_add_row_by_row(const struct table *table, struct bytes event, struct text *to);

#endif
