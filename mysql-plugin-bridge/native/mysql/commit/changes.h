// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

// Makes a write set of what a transaction is about to write to the binary log.
#ifndef CARILLON_MYSQL_CHANGES_H
#define CARILLON_MYSQL_CHANGES_H

#include "base/provider.h"
#include "guidance.h"
#include "keys.h"

struct changes {
    struct keys keys;
    struct guidance guidance;
    const struct spill_place *spills;
    uint32_t thread_id;
    uint64_t position;       // in the cache, of the event that is being read
    struct text tables;      // struct table *, which the write set has rows of
    uint64_t described_at;   // catalog_changes() before the first of them was taken
    bool is_definition;
    bool is_maintenance;
    bool has_unsent_statement;
    bool has_source_gtid;
    bool must_be_empty;
    enum server_error error; // not 0: the transaction is refused
    char reason[400];        // empty if the client has its error already
};

// `changes` is all zero but for spills, and ws, is_mixed and lane of keys.
void changes_collect(struct changes *changes, const struct observed *observed);
// Whether another node has a turn for one of the tables, or of their parents or children.
bool changes_are_held(const struct changes *changes);
// Whether foreign keys refer to one of the tables.
bool changes_have_parent(const struct changes *changes);
// Whether its keys may lack a table that a cascade has come to reach since.
bool changes_are_outdated(const struct changes *changes);
void changes_free(struct changes *changes);

#endif
