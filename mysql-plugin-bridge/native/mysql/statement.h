// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

// What the text of a statement says of it. No grammar: where there is doubt, a table too many is named.
#ifndef CARILLON_MYSQL_STATEMENT_H
#define CARILLON_MYSQL_STATEMENT_H

#include "text.h"

#include <stdint.h>

enum statement_kind {
    STATEMENT_OTHER,
    STATEMENT_TABLE,         // defines tables or indexes that are not temporary
    STATEMENT_DROP_DATABASE,
    STATEMENT_EVENT,         // creates or alters an event of the scheduler
    STATEMENT_DEFINITION,    // of anything else, accounts among it
    STATEMENT_MAINTENANCE,   // changes no data, and is of use everywhere
    STATEMENT_BOUNDARY,      // BEGIN, COMMIT, SAVEPOINT
    STATEMENT_ROLLBACK,
    STATEMENT_XA_START,
    STATEMENT_CHANGES_GTIDS  // RESET MASTER, SET GLOBAL gtid_purged
};

enum { MODE_ANSI_QUOTES = 1 << 2, MODE_NO_BACKSLASH_ESCAPES = 1 << 20 };

// In UTF-8, or another character set in which a byte below 128 is always that character.
struct statement {
    const char *text;
    size_t length;
    uint64_t sql_mode;
    int server_version;
};

struct table_options {
    bool creates;         // a table whose engine is not another table's
    bool names_engine;
    const char *foreign;  // the engine, if it is one of the server's besides InnoDB
    bool moves_files;     // DISCARD or IMPORT TABLESPACE
};

enum statement_kind statement_kind(const struct statement *statement);
static inline bool statement_defines(enum statement_kind kind) { return kind >= STATEMENT_TABLE && kind <= STATEMENT_DEFINITION; }

// Adds database, zero, table, zero for each table whose rows it may concern. An empty table stands for the whole database.
void statement_add_tables(const struct statement *statement, const char *database, struct text *names);
struct table_options statement_table_options(const struct statement *statement);
// Adds the definition of an event in the form that keeps the scheduler of this server from running it.
void statement_add_disabled_event(const struct statement *statement, struct text *to);

// Goes through such names: the next ones behind `*database`, which is NULL at first. False at the end.
bool names_next(const struct text *names, const char **database, const char **table);

#endif
