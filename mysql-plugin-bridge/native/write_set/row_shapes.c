// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

#include "row_shapes.h"

#include "base/frames.h"

#define XXH_INLINE_ALL
#include <xxhash.h>

enum { COLUMN_COUNT_OFFSET = ROWS_FLAGS_OFFSET + 2, COUNT_HAS_TWO_BYTES = 252, MAPS_MAX = 64, PROBES = 8 };

struct statement {
    bool is_annotated;
    size_t map_count;
    struct row_shape maps[MAPS_MAX]; // with the ids in the events
};

static uint64_t table_id_of(struct bytes event) {
    uint64_t id = 0;
    memcpy(&id, event.at + EVENT_HEADER, TABLE_ID_BYTES);
    return id;
}

static uint64_t hash_of(struct bytes event, size_t from, size_t to, uint64_t context) {
    const uint64_t kind = (uint64_t)binlog_type(event) << 32 | (uint64_t)get_u16(event.at + EVENT_FLAGS_OFFSET) << 8;
    return XXH3_64bits_withSeed(event.at + from, to - from, context ^ kind) | 1ULL << 63;
}

static size_t end_of_bitmaps(struct bytes rows) {
    const uint8_t *count = rows.at + COLUMN_COUNT_OFFSET;
    const bool is_wide = *count == COUNT_HAS_TWO_BYTES && rows.length >= COLUMN_COUNT_OFFSET + 3;
    const size_t bitmap_bytes = ((size_t)(is_wide ? get_u16(count + 1) : *count) + 7) / 8;
    const size_t end = COLUMN_COUNT_OFFSET + (is_wide ? 3 : 1) + (binlog_type(rows) == BINLOG_UPDATE_V1 ? 2 : 1) * bitmap_bytes;
    return end < rows.length ? end : rows.length;
}

// Takes the next table map or rows from `rest`. The hash is 0 if the statement has too many maps, or none for these rows.
static bool next_shape(struct statement *statement, struct bytes *rest, struct bytes *event, uint64_t *hash) {
    *hash = 0;
    do {
        if (!binlog_next(rest, event)) {
            return false;
        }
        statement->is_annotated |= binlog_type(*event) == BINLOG_ANNOTATION;
    } while (binlog_type(*event) != BINLOG_TABLE_MAP && !binlog_is_rows_v1(*event));
    if (binlog_type(*event) == BINLOG_TABLE_MAP) {
        if (statement->map_count < MAPS_MAX) {
            *hash = hash_of(*event, ROWS_FLAGS_OFFSET, event->length, statement->is_annotated);
            statement->maps[statement->map_count++] = (struct row_shape){*hash, table_id_of(*event)};
        }
        return true;
    }
    for (size_t i = 0; i < statement->map_count; i++) {
        if (statement->maps[i].table_id == table_id_of(*event)) {
            *hash = hash_of(*event, COLUMN_COUNT_OFFSET, end_of_bitmaps(*event), statement->maps[i].hash);
        }
    }
    return true;
}

static void end_event(struct statement *statement, struct bytes event) {
    if (binlog_is_rows_v1(event) && event.at[ROWS_FLAGS_OFFSET] & ROWS_END_STATEMENT) {
        statement->is_annotated = false;
        statement->map_count = 0;
    }
}

// The slot that has the shape, or else the one that it would take.
static struct row_shape *slot_of(struct row_shapes *shapes, uint64_t hash) {
    for (uint64_t probe = 0; probe < PROBES; probe++) {
        struct row_shape *slot = &shapes->slots[(hash + probe) % ROW_SHAPES];
        if (slot->hash == hash || slot->hash == 0) {
            return slot;
        }
    }
    return &shapes->slots[hash % ROW_SHAPES];
}

void row_shapes_learn(struct row_shapes *shapes, uint64_t era, struct bytes events) {
    if (shapes->era != era) {
        memset(shapes, 0, sizeof *shapes);
        shapes->era = era;
    }
    struct statement statement = {0};
    uint64_t hash;
    for (struct bytes event; next_shape(&statement, &events, &event, &hash) && hash; end_event(&statement, event)) {
        *slot_of(shapes, hash) = (struct row_shape){hash, table_id_of(event)};
    }
}

// A table gets a new id when the server opens it anew. So rows take the id of their map, which may have been learned after them.
static uint64_t own_id_of(struct row_shapes *shapes, const struct statement *statement, struct bytes event) {
    size_t i = 0;
    while (statement->maps[i].table_id != table_id_of(event)) {
        i++;
    }
    return slot_of(shapes, statement->maps[i].hash)->table_id;
}

bool row_shapes_adopt(struct row_shapes *shapes, uint64_t era, uint8_t *events, size_t length) {
    struct statement statement = {0};
    uint64_t hash;
    for (struct bytes rest = {events, length}, event; next_shape(&statement, &rest, &event, &hash); end_event(&statement, event)) {
        if (shapes->era != era || !hash || slot_of(shapes, hash)->hash != hash) {
            return false;
        }
        const uint64_t id = own_id_of(shapes, &statement, event);
        memcpy(events + (event.at - events) + EVENT_HEADER, &id, TABLE_ID_BYTES);
    }
    return true;
}
