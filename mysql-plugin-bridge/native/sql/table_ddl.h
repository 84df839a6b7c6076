// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

// What CREATE TABLE, ALTER TABLE and CREATE INDEX ask for, as far as it decides whether other nodes can do the same.
#ifndef CARILLON_TABLE_DDL_H
#define CARILLON_TABLE_DDL_H

#include "base/lexer.h"

// A token that the statement lacks has the kind TOKEN_END.
struct table_ddl {
    bool creates;
    bool replaces;          // MariaDB's CREATE OR REPLACE TABLE
    bool if_not_exists;
    bool copies;            // CREATE TABLE ... LIKE
    bool has_key;           // a primary or unique one
    bool has_expressions;   // generated columns, checks or functional indexes
    bool has_virtual_values; // virtual columns or functional indexes
    bool has_functional_key;
    bool has_unnamed_check;
    bool has_options;       // of a new table, other than its engine
    bool changes_keys;
    bool computes_rows;     // it may build a table with rows, or an index
    bool selects;           // CREATE TABLE ... SELECT, TABLE or VALUES
    bool opens_transaction; // the form in which the server logs CREATE TABLE ... SELECT: its rows follow
    bool moves_files;       // DISCARD or IMPORT TABLESPACE
    bool names_directory;   // DATA DIRECTORY
    bool sets_counter;      // the option AUTO_INCREMENT = n
    bool has_default_of_node; // see varying_default: one such value tells of the server or the session, and does not travel
    bool has_default_of_sequence; // one is the next value of a sequence
    struct token engine;
    struct token numbered;          // the column to which ALTER TABLE gives AUTO_INCREMENT, by its present name
    struct token varying_default;   // a function whose value differs by server, in the default of a column that ALTER TABLE adds
    struct token varying_generator; // such a function in a generated column, a check or an index
};

struct table_ddl table_ddl_read(const struct statement *statement);
bool table_ddl_drops_column(const struct statement *statement, const char *column);
bool table_ddl_has_visible_column(const struct statement *statement);
// In the definition that the server logs for CREATE TABLE ... SELECT, a column that may be NULL and has no default reads as if that were
// NULL. This adds the ALTER TABLE that takes those defaults away again, or nothing if there are none. Returns their number.
size_t table_ddl_add_dropping_of_defaults(const struct statement *statement, struct text *to);

#endif
