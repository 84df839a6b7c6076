// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

// What the keys of a table's rows are made of. A description does not change; who holds one counts in `holders`.
#ifndef CARILLON_MYSQL_TABLE_H
#define CARILLON_MYSQL_TABLE_H

#include "base/text.h"
#include "mysql/server/server.h"
#include "write_set/binlog.h"

#include <stdatomic.h>

enum { KEY_PARTS_MAX = 16 };

enum key_role {
    KEY_IDENTITY,   // the primary key, or a unique one without NULL in its stead
    KEY_UNIQUE,
    KEY_REFERENCED, // columns that a foreign key of some table refers to
    KEY_PARENT      // columns that refer to a row of some table
};

struct key_part {
    size_t column;
    const CHARSET *collation; // NULL: equal values have equal bytes
    size_t prefix;            // characters that count; 0: all
    bool is_utf8;
    bool is_nullable;
    bool ignores_no_blanks;   // NO PAD
};

struct key {
    enum key_role role;
    bool is_primary;
    bool has_expression;       // which is none of its parts, and may be NULL
    size_t parents_primary;    // number of parts of the parent's primary key, if the key refers to that from its beginning
    bool cascades_delete;
    bool cascades_update;
    char database[NAME_BYTES]; // of the table whose row the key names
    char table[NAME_BYTES];
    size_t part_count;
    struct key_part parts[KEY_PARTS_MAX];
};

struct table {
    uint64_t id; // the server gives a table a new one whenever it reads its definition
    char database[NAME_BYTES];
    char name[NAME_BYTES];
    size_t column_count;
    struct column *columns;
    size_t key_count;
    struct key *keys;
    bool has_identity;
    bool is_opaque;           // its rows do not show all that must be unique
    bool has_expressions;     // generated columns, checks or functional indexes, which an applier computes anew
    bool has_functional_index;
    bool needs_time_zone;     // a generated column or functional index may depend on it
    unsigned finds_rows_by;   // the variables of its identity and indexes: see dependence.h
    unsigned computes_by;     // the variables of all its generated columns, indexes and checks
    bool has_document_ids;    // InnoDB takes a value of FTS_DOC_ID only if it is above all that were committed
    struct text cascaded;     // names, as in statement.h, of the tables that cascades from here may change
    struct text cascaded_parents; // those of them that have children
    struct text changed_words;    // of its expressions, as in series.h
    _Atomic int holders;
    struct table *next;
};

#endif
