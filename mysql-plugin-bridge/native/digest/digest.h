// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

// Makes the outcome of a statement from what the server has stored (docs/internals/digests.md).
#ifndef CARILLON_DIGEST_H
#define CARILLON_DIGEST_H

#include "outcome.h"
#include "server_reader.h"
#include "touched.h"

// How the statement has ended.
struct ddl_result {
    unsigned error;
    bool ignores_error;
    const struct text *before; // from digest_read_before
};

// Stands for some tables at one moment, to be compared with another moment on the same node.
struct table_sum {
    bool is_read;
    uint64_t shared; // the hash of the definitions of those whose rows replicate
    unsigned local;  // how many others exist
};

struct table_sum digest_sum_tables(const struct server_reader *reader, const struct text *names);
// The statement's beginning, as status may show it.
void digest_copy_words(const struct statement *statement, char words[OUTCOME_WORDS_BYTES]);
// Whether digest_read_before has anything to read.
bool digest_needs_before(const struct ddl_text *ddl);
// Before the statement runs: adds what the digest must know of that time.
void digest_read_before(const struct server_reader *reader, const struct ddl_text *ddl, struct text *before);
// Whether digest_add_outcome has anything to read.
bool digest_needs_server(const struct ddl_text *ddl);
// After the statement, and before anything later changes its objects: adds the outcome's bytes. A reader without a session reads nothing.
void digest_add_outcome(const struct server_reader *reader, const struct ddl_text *ddl, struct ddl_result result, struct text *bytes);

#endif
