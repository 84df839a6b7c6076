// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

// The rows of several of MariaDB's write sets as the data of one (docs/internals/speed.md, "Batches").
#ifndef CARILLON_BATCH_H
#define CARILLON_BATCH_H

#include "base/text.h"
#include "binlog.h"

enum { BATCH_TABLES_MAX = 16 };

// Zeroed: empty. It points into the write sets that were added, until batch_finish.
struct batch {
    struct text data;
    // The statement that is being merged:
    struct bytes maps[BATCH_TABLES_MAX];
    size_t map_count;
    struct text rows;
    size_t last_rows; // where the last event in `rows` begins
};

// Whether a write set has only whole statements of table maps and rows, with all checks on. Nothing else may be added.
bool batch_admits(struct bytes events);
// Takes the events up to the next map of a table whose rows change from `rest`, which batch_admits. False: there is none.
bool batch_next_changed_table(struct bytes *rest, struct bytes *map);
// Adds the statements of a write set, without their text.
void batch_add(struct batch *batch, struct bytes events);
// Completes `data`. False: memory ran out.
bool batch_finish(struct batch *batch);
void batch_free(struct batch *batch);

#endif
