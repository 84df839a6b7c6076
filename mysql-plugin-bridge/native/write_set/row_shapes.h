// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

// The kinds of events that this server is known to log exactly as their origin has written them. The shape of a table map is all of it,
// and whether its statement is annotated. The shape of rows is their map, their kind of change, and the columns in their images.
#ifndef CARILLON_ROW_SHAPES_H
#define CARILLON_ROW_SHAPES_H

#include "binlog.h"

enum { ROW_SHAPES = 8192 };

// Zeroed: none is known. The caller locks.
struct row_shapes {
    uint64_t era; // in which the shapes were learned
    struct row_shape {
        uint64_t hash;     // 0: the slot is free
        uint64_t table_id; // as this server has logged it
    } slots[ROW_SHAPES];
};

// Notes the shapes of events that this server has logged. It forgets those of another era.
void row_shapes_learn(struct row_shapes *shapes, uint64_t era, struct bytes events);
// Gives the events this server's ids of their tables, since some readers of a log remember what an id has meant. False: a shape is unknown.
bool row_shapes_adopt(struct row_shapes *shapes, uint64_t era, uint8_t *events, size_t length);

#endif
