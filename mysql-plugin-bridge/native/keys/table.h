// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

// What the keys of a table's rows are made of. A description does not change; who holds one counts in `holders`.
#ifndef CARILLON_KEYS_TABLE_H
#define CARILLON_KEYS_TABLE_H

#include "base/text.h"
#include "collation.h"
#include "write_set/binlog.h"

#include <stdatomic.h>

enum { KEY_PARTS_MAX = 33 }; // MariaDB's 32, and the end of a row's version
enum { KEY_COLUMNS_BYTES = 5 * KEY_PARTS_MAX };
// The first byte of a row's key, beside those of mixed.h and the numbers of MariaDB's indexes.
enum { KEY_OF_COUNTER = 0xF9 };
enum { KEY_OF_CASCADES = 0xFA, KEY_OF_ALL_ROWS = 0xFB, KEY_OF_VALUES = 0xFC, KEY_OF_TURN = 0xFE, KEY_OF_FOREIGN = 0xFF };

enum key_role {
    KEY_IDENTITY,   // the primary key, or a unique one without NULL in its stead
    KEY_UNIQUE,
    KEY_REFERENCED, // columns that a foreign key of some table refers to
    KEY_PARENT,     // columns that refer to a row of some table
    KEY_COUNTER,    // an AUTO_INCREMENT column that is not unique by itself, so that two nodes could generate the same value
    KEY_ROW         // in a table without an identity, the values of a row that changes, with those that are NULL
};

struct key_part {
    size_t column;
    const void *collation;    // NULL: equal values have equal bytes
    size_t prefix;            // characters that count; 0: all
    uint8_t wide_unit;        // bytes of a blank in UTF-16, UCS-2 or UTF-32; else 0
    bool is_utf8;
    bool is_nullable;
    bool ignores_no_blanks;   // NO PAD
    bool may_be_padded;       // although it is NO PAD, as when CHAR refers to VARCHAR
    bool is_period;           // no part of the key's value, but the key changes with it
    bool is_version_end;      // of a system-versioned row
};

struct key {
    enum key_role role;
    bool is_primary;
    uint8_t first_byte;
    uint32_t mark;             // follows that byte unless it is 0, so that equal values of other columns make other keys
    bool is_only_for_changes;  // an update that keeps a row's parent does not name that parent
    bool has_expression;       // which is none of its parts, and may be NULL
    size_t parents_primary;    // number of parts of the parent's primary key, if the key refers to that from its beginning
    bool is_named_by_server;   // MariaDB makes the same bytes of the parent's primary key, whoever writes that row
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
    const struct collator *collator;
    bool is_opaque;           // its rows do not show all that must be unique
    struct text cascaded;     // names, as in statement.h, of the tables that cascades from here may change
    struct text cascaded_parents; // those of them that have children

    // These are MariaDB's.
    bool is_versioned;
    bool locks_other_rows;        // the server itself checks a unique key, by a search that locks rows with other values
    bool is_named_by_cascades;    // InnoDB's key for a row that a cascade reaches is the one that the row's writers have
    struct text taken_by_deletes; // those of `cascaded` that get unique values which no key names, and the parents that these refer to
    struct text taken_by_updates;

    // These are MySQL's.
    bool has_identity;
    bool has_expressions;     // generated columns, checks or functional indexes, which an applier computes anew
    bool has_functional_index;
    bool needs_time_zone;     // a generated column or functional index may depend on it
    unsigned finds_rows_by;   // the variables of its identity and indexes: see dependence.h
    unsigned is_searched_by;  // those of them under which an applier may miss a row that was written with other values
    char key_columns[KEY_COLUMNS_BYTES]; // not empty: it misses none if its old rows have only these columns
    unsigned computes_by;     // the variables of all its generated columns, indexes and checks
    bool has_document_ids;    // InnoDB takes a value of FTS_DOC_ID only if it is above all that were committed
    struct text changed_words; // of its expressions, as in series.h

    _Atomic int holders;
    struct table *next;
};

#endif
