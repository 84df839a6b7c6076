// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

// The origin of an ALTER TABLE that numbers rows tells the appliers their order and the table's counter: see apply/numbering.h. The
// client's thread can read no table, so another thread does that while the statement waits for its exclusive lock.
#ifndef CARILLON_MYSQL_NUMBERED_ROWS_H
#define CARILLON_MYSQL_NUMBERED_ROWS_H

#include "base/text.h"
#include "mysql/server/server.h"

#define NUMBERED_ROWS_WAY_ROUND \
    "Make a new table with the AUTO_INCREMENT column, fill it with INSERT ... SELECT, and swap the two with RENAME TABLE"

struct numbered_table {
    const char *database;
    const char *name;
    bool needs_order;
    bool needs_counter;
};

// Before any statement that numbers rows. With several threads InnoDB would number them in the order in which these happen to read them.
void numbered_rows_use_one_thread(THD *thread);
// Before the statement, which must not run under LOCK TABLES. False: the client has its error.
bool numbered_rows_watch(THD *thread, struct numbered_table table);
// At the commit of any DDL on tables. False: the client has its error.
bool numbered_rows_annotate(struct text *fields);
// After the statement.
void numbered_rows_forget(THD *thread);

#endif
