// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

// Equal tables may differ between nodes in the order of their rows, if they have no primary key, and in their counter for AUTO_INCREMENT.
// Before DDL that depends on these, each node gives its table those of the origin. That is neither replicated nor logged.
#ifndef CARILLON_GUARD_TABLE_ALIGNMENT_H
#define CARILLON_GUARD_TABLE_ALIGNMENT_H

#include "catalog.h"

struct alignment {
    struct object_name table;
    const char *order;   // a list as in sql/row_order.h, or NULL
    const char *counter; // a number that a blank ends, or NULL
    const char *tag;     // digits that only this statement has
};

// On the origin. Adds the list of the table's rows. False: they are too many, or cannot be read.
bool table_alignment_add_order(struct object_name table, struct text *list);
// At the statement's place in the order. It aborts the transactions in its way, as the statement would. False: it has failed.
bool table_alignment_run(const struct alignment *alignment);

#endif
