// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

// ALTER TABLE may number rows, or compute a random value for each. Its notes then have all that this depends on: a seed, the order of the
// origin's rows, and its counter. So every node gets the same rows, also one that applies the statement later, and a restore.
#ifndef CARILLON_GUARD_EQUAL_VALUES_H
#define CARILLON_GUARD_EQUAL_VALUES_H

#include "catalog.h"
#include "mariadb/query_event.h"

struct provider;

// A query for catalog_ask.
#define HAS_PRIMARY_KEY "SELECT MAX(column_key = 'PRI') FROM information_schema.columns WHERE table_schema = %d AND table_name = %n"

void equal_values_install(void);
// A node says there that it can follow such notes.
void equal_values_add_facts(struct text *facts);
// On the origin. False: some node could not follow them, or the table's rows cannot be listed. It has added nothing then.
bool equal_values_add_notes(struct object_name table, const struct statement *statement, bool needs_counter, struct text *notes);
// Every node calls this at the statement's place in the order, before anything can pass the statement.
void equal_values_prepare(const struct provider *p, const struct query_event *found);
// The thread that runs the statement calls these before and after it.
void equal_values_begin(const struct query_event *found);
void equal_values_end(void);
// Whether the table has the origin's counter for a statement that has yet to end. A client must draw no key from it.
bool equal_values_hold_counter_of(struct object_name table);

#endif
