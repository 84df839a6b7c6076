// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

// CREATE TABLE ... SELECT travels as a transaction: the text that SHOW CREATE TABLE gives, and rows. The guard stands in for the step in
// which the server creates that table, and adds what the other nodes would lack.
#ifndef CARILLON_GUARD_TABLE_FROM_QUERY_H
#define CARILLON_GUARD_TABLE_FROM_QUERY_H

#include "catalog.h"

struct provider;

// False: the server lacks a symbol.
bool table_from_query_install(void);
// NULL ends that.
void table_from_query_serve(struct provider *p);
// The session has dropped a table, or has created one.
void table_from_query_note_drop(void *session);
void table_from_query_note_creation(void *session, struct object_name table);

#endif
