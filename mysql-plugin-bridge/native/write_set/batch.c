// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

#include "batch.h"

#include <string.h>

enum { TIMESTAMP_BYTES = 4, AFTER_TABLE_ID = EVENT_HEADER + TABLE_ID_BYTES, AFTER_FLAGS = ROWS_FLAGS_OFFSET + 2 };
enum { MAP_HAS_TRIGGERS = 0x40 }; // in the second byte of the flags

static bool ends_statement(struct bytes event) { return binlog_is_rows_v1(event) && event.at[ROWS_FLAGS_OFFSET] & ROWS_END_STATEMENT; }

bool batch_admits(struct bytes events) {
    bool is_ended = false;
    for (struct bytes event; binlog_next(&events, &event);) {
        if (binlog_type(event) == BINLOG_ANNOTATION) {
            continue;
        }
        if (event.length <= AFTER_FLAGS || !(binlog_is_rows_v1(event) || binlog_type(event) == BINLOG_TABLE_MAP)) {
            return false;
        }
        // The other flags switch checks off, and the server would keep them off for the rest of the transaction.
        if (binlog_is_rows_v1(event) && (event.at[ROWS_FLAGS_OFFSET] & ~ROWS_END_STATEMENT || event.at[ROWS_FLAGS_OFFSET + 1])) {
            return false;
        }
        is_ended = ends_statement(event);
    }
    return is_ended && events.length == 0;
}

static bool is_of_table(struct bytes rows, struct bytes map) {
    return binlog_is_rows_v1(rows) && memcmp(map.at + EVENT_HEADER, rows.at + EVENT_HEADER, TABLE_ID_BYTES) == 0;
}

bool batch_next_changed_table(struct bytes *rest, struct bytes *map) {
    while (binlog_next(rest, map)) {
        struct bytes later = *rest;
        for (struct bytes event = *map; binlog_type(*map) == BINLOG_TABLE_MAP && !ends_statement(event) && binlog_next(&later, &event);) {
            if (is_of_table(event, *map)) {
                return true;
            }
        }
    }
    return false;
}

static void add_numbered(struct text *to, struct bytes event, size_t table) {
    const uint8_t id[TABLE_ID_BYTES] = {(uint8_t)(table + 1)};
    text_add(to, event.at, EVENT_HEADER);
    text_add(to, id, sizeof id);
    text_add(to, event.at + AFTER_TABLE_ID, event.length - AFTER_TABLE_ID);
}

static void end_merged(struct batch *batch) {
    batch->data.failed |= batch->rows.failed;
    if (batch->rows.length > 0 && !batch->rows.failed) {
        for (size_t i = 0; i < batch->map_count; i++) {
            add_numbered(&batch->data, batch->maps[i], i);
        }
        batch->rows.at[batch->last_rows + ROWS_FLAGS_OFFSET] = ROWS_END_STATEMENT;
        text_add(&batch->data, batch->rows.at, batch->rows.length);
    }
    text_clear(&batch->rows);
    batch->map_count = 0;
}

// The server takes the time of a statement, and which tables of foreign keys it opens, from the first event of rows.
static bool are_alike(const void *rows, const void *other) { return memcmp(rows, other, TIMESTAMP_BYTES + 1) == 0; }

// Each origin has its own numbers for its tables, so maps are compared without them.
static bool is_same_map(struct bytes map, struct bytes other) {
    return map.length == other.length && memcmp(map.at + AFTER_TABLE_ID, other.at + AFTER_TABLE_ID, map.length - AFTER_TABLE_ID) == 0;
}

static size_t find_map(const struct batch *batch, struct bytes map) {
    size_t i = 0;
    while (i < batch->map_count && !is_same_map(batch->maps[i], map)) {
        i++;
    }
    return i;
}

static void merge(struct batch *batch, struct bytes map, struct bytes rows) {
    if (batch->rows.length > 0 && (!are_alike(batch->rows.at, rows.at) || find_map(batch, map) == BATCH_TABLES_MAX)) {
        end_merged(batch);
    }
    const size_t table = find_map(batch, map);
    if (table == batch->map_count) {
        batch->maps[batch->map_count++] = map;
    }
    batch->last_rows = batch->rows.length;
    add_numbered(&batch->rows, rows, table);
    if (!batch->rows.failed) {
        batch->rows.at[batch->last_rows + ROWS_FLAGS_OFFSET] = 0;
    }
}

static bool next_without_text(struct bytes *events, struct bytes *event) {
    bool has_event;
    while ((has_event = binlog_next(events, event)) && binlog_type(*event) == BINLOG_ANNOTATION) {
    }
    return has_event;
}

// The server notes only for the first table of a statement that the origin has run its triggers, and might run those of the others again.
static bool is_plain_statement(struct bytes map, struct bytes rows) {
    return binlog_type(map) == BINLOG_TABLE_MAP && !(map.at[ROWS_FLAGS_OFFSET + 1] & MAP_HAS_TRIGGERS) && ends_statement(rows) &&
           is_of_table(rows, map);
}

void batch_add(struct batch *batch, struct bytes events) {
    for (struct bytes first; next_without_text(&events, &first);) {
        struct bytes rest = events;
        struct bytes second;
        if (next_without_text(&rest, &second) && is_plain_statement(first, second)) {
            merge(batch, first, second);
            events = rest;
            continue;
        }
        end_merged(batch);
        struct bytes event = first;
        do {
            text_add(&batch->data, event.at, event.length);
        } while (!ends_statement(event) && next_without_text(&events, &event));
    }
}

bool batch_finish(struct batch *batch) {
    end_merged(batch);
    return !batch->data.failed;
}

void batch_free(struct batch *batch) {
    text_free(&batch->data);
    text_free(&batch->rows);
}
