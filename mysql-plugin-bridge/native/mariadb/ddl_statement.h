// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

// Which DDL statements later write sets may pass, as far as their text shows.
#ifndef CARILLON_DDL_STATEMENT_H
#define CARILLON_DDL_STATEMENT_H

#include "base/lexer.h"
#include "server_locks.h"
#include "write_set/binlog.h"

struct ddl_statement {
    struct statement text;     // points into the write set
    char words[STATEMENT_MAX]; // its beginning, for the log
    bool alters_table;         // ALTER TABLE, CREATE INDEX, DROP INDEX or OPTIMIZE TABLE
    bool may_add_foreign_key;  // also by CREATE TABLE
    const char *obstacle;      // why nothing may pass it, as a clause behind "because"; NULL: write sets of other tables may
};

// Reads the statement in the events of an isolated write set.
void ddl_statement_read(struct ddl_statement *statement, struct bytes events);
// Whether the text may have the name of this table.
bool ddl_statement_mentions(const struct ddl_statement *statement, const char *table);
// Whether a statement that alters tables may alter this one. A column or a parent of that name does not count.
bool ddl_statement_may_change(const struct ddl_statement *statement, const char *table);

#endif
