// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

// The tables to which a table's foreign keys refer. They are remembered until the next DDL statement ends.
#ifndef CARILLON_GUARD_PARENT_TABLES_H
#define CARILLON_GUARD_PARENT_TABLES_H

#include "catalog.h"

// Adds them to `names`, as for names_next. False: the catalog has not answered.
bool parent_tables_add(struct object_name child, struct text *names);
void parent_tables_forget(void);

#endif
