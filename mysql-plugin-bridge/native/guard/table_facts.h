// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

// What the guard must know of a table before each write. The caller's session has a metadata lock on the table. Facts are remembered until
// DDL names the table.
#ifndef CARILLON_GUARD_TABLE_FACTS_H
#define CARILLON_GUARD_TABLE_FACTS_H

#include "catalog.h"

#include <stdint.h>

// The numbers that a .frm file has for these engines. A table without that file, as in the performance schema, has ENGINE_NONE.
enum engine { ENGINE_NONE = 0, ENGINE_MEMORY = 6, ENGINE_MYISAM = 9, ENGINE_INNODB = 12, ENGINE_BLACKHOLE = 19, ENGINE_ARIA = 42 };
enum { ENGINE_OF_VIEW = 'E' }; // its file begins with TYPE=VIEW
// The settings of a session that can change the value of a generated column in a way that matters.
enum { DEPENDS_ON_PRECISION = 1, DEPENDS_ON_TIME_ZONE = 2 };
// The second one is about indexed virtual columns, and this one about stored columns.
enum { STORES_LOCAL_TIME = 4, KEEPS_LOCAL_TIME = DEPENDS_ON_TIME_ZONE | STORES_LOCAL_TIME };
// Beside that: the table has no primary key, so an applier finds a row by such a column, too.
enum { FINDS_ROWS_BY_STORED_TIME = 8 };
// The table has no primary key, and a virtual column depends on that setting, or on anything else that an applier does not know.
enum { FINDS_ROWS_BY_PRECISION = 16, FINDS_ROWS_BY_TIME_ZONE = 32, FINDS_ROWS_BY_VARYING = 64 };
// It has a stored generated column, whatever that depends on.
enum { STORES_VALUES = 128 };

struct table_facts {
    int engine;
    bool is_partitioned;
    bool is_sequence;
};

struct table_facts table_facts_of(struct object_name table);
// This may ask the catalog, which takes a millisecond.
int table_facts_dependence(struct object_name table);
// These need no lock, and remember nothing.
struct table_facts table_facts_read(struct object_name table);
static inline int table_facts_read_engine(struct object_name table) { return table_facts_read(table).engine; }
// Nor does this one.
bool table_facts_is_versioned(struct object_name table);
// The table is created, dropped or renamed, under a lock that keeps all other sessions away.
void table_facts_forget(struct object_name table);
// The server announces ALTER TABLE long before it changes the table. So nothing is remembered of it between these two calls of one thread.
void table_facts_begin_change(struct object_name table);
void table_facts_end_change(void);

#endif
