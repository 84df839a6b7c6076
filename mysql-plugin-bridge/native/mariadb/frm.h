// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

// The columns and unique keys of a table, from its .frm file. Unlike the information schema, the file needs no session and no lock, and
// has the hidden columns, too. Every release of the server must read this format.
#ifndef CARILLON_FRM_H
#define CARILLON_FRM_H

#include "base/text.h"
#include "write_set/binlog.h"

enum { FRM_KEY_PARTS_MAX = 32, FRM_NO_COLUMN = COLUMNS_MAX };

struct frm_column {
    const char *name;
    uint8_t type;        // as events have it, if it is an integer
    size_t offset;       // in the server's record
    size_t string_bytes; // at most. 0: it is no string
    unsigned collation;  // 0: it is no text
    bool is_nullable;
    bool is_real;
    bool is_char; // or BINARY
    bool is_virtual;
    bool is_stored_expression;
    bool is_counter; // AUTO_INCREMENT
    bool has_plugin_type;  // such as UUID
    bool has_unknown_size; // a time with a fraction in the format of MariaDB 5.3, whose size no event tells
};

struct frm_key {
    bool is_hashed;  // USING HASH
    bool has_period; // WITHOUT OVERLAPS
    size_t part_count;
    struct frm_key_part {
        size_t column;
        size_t prefix_bytes; // 0: the whole column counts
    } parts[FRM_KEY_PARTS_MAX];
};

struct frm {
    struct text file;
    bool is_missing;
    size_t column_count;
    struct frm_column *columns;
    size_t key_count;
    struct frm_key *keys;
    bool has_primary_key; // it is the first key. InnoDB also takes a unique key of whole columns without NULL for one
    bool is_redundant;    // its ROW_FORMAT
    size_t period[2];     // columns, or FRM_NO_COLUMN
    size_t version_end;
    size_t record_bytes;
    struct bytes defaults; // a record
    struct bytes texts;    // members of ENUM and SET, comments and expressions
    size_t first_null_bit; // in a record of InnoDB, where each column that may be NULL has the next one
};

// False: the file is missing or cannot be read. Call frm_free in both cases.
bool frm_read(const char *database, const char *table, struct frm *frm);
// The same for the bytes that `frm->file` has.
bool frm_parse(struct frm *frm);
void frm_free(struct frm *frm);
// FRM_NO_COLUMN if the table has none of that name.
size_t frm_column_named(const struct frm *frm, const char *name);

#endif
