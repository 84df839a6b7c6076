// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

// The origin of DDL reads a few things before it sends the statement, and the other nodes read them at its place in the order. DDL of
// another client can come between the two. So they travel as notes, and no node runs a statement whose notes are no longer true.
#ifndef CARILLON_GUARD_PREMISES_H
#define CARILLON_GUARD_PREMISES_H

#include "base/wsrep_abi.h"
#include "mariadb/query_event.h"

// The statement takes the default collation of its session's current database.
void premises_add_collation(void *session, struct text *notes);
// The server has looked up the first table that these keys name.
void premises_add_table(const wsrep_key_t *keys, size_t count, struct text *notes);
// Every node asks this at the statement's place in the order.
bool premises_are_broken(const struct query_event *found);

#endif
