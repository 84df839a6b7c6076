// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

// On which session variables the expressions of a table may depend. Each set has a bit for each enum server_variable.
#ifndef CARILLON_MYSQL_DEPENDENCE_H
#define CARILLON_MYSQL_DEPENDENCE_H

#include "base/lexer.h"
#include "keys/table.h"
#include "mysql/server/sql.h"

struct dependence {
    bool has_expressions; // generated columns or functional indexes
    bool has_checks;
    bool has_identity;
    unsigned of_all;
    unsigned of_columns;
    // InnoDB computes an indexed virtual value anew to find the entry of a row, and misses one that was stored under other values.
    unsigned of_indexes;
    // An applier computes stored columns anew also for the old row. It looks for that by its identity; or else by all its columns, and
    // through any index on columns.
    unsigned of_search;
    // It leaves a column of the identity as it is if the event lacks a column of its expression. This says that each has such a one.
    bool is_found_by_bare_key;
    char key_columns[KEY_COLUMNS_BYTES]; // the numbers of the identity's columns, each with a blank behind it
    unsigned of_checks;
    unsigned of_statement; // of the expressions that the DDL may add
};

// `ddl` may be NULL. False: see sql->error, or else memory ran out.
bool dependence_read(struct sql *sql, const char *database, const char *table, const struct statement *ddl, struct dependence *found);
// Adds the words by which the values that an applier computes may depend on its series: see series.h.
bool dependence_add_changed_words(struct sql *sql, const char *database, const char *table, struct text *words);

#endif
