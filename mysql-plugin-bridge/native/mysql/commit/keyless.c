// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

#include "keyless.h"

#include <stdlib.h>
#include <string.h>

#define XXH_INLINE_ALL
#include <xxhash.h>

void keyless_add_row_by_row(const struct table *table, struct bytes event, struct text *to) {
    struct rows rows;
    struct value *row = malloc(table->column_count * sizeof *row);
    to->failed |= !row || !binlog_read_rows(event, &rows);
    const size_t head = to->failed ? 0 : (size_t)(rows.images.at - event.at);
    while (!to->failed && rows.images.length > 0) {
        const uint8_t *images = rows.images.at;
        to->failed |= !binlog_read_row(&rows, 0, table->columns, row) ||
                      (binlog_type(event) == BINLOG_UPDATE && !binlog_read_row(&rows, 1, table->columns, row));
        const size_t begins = to->length;
        text_add(to, event.at, head);
        text_add(to, images, (size_t)(rows.images.at - images));
        if (!to->failed) {
            memcpy(to->at + begins + EVENT_LENGTH_OFFSET, &(uint32_t){(uint32_t)(to->length - begins)}, sizeof(uint32_t));
            to->at[begins + ROWS_FLAGS_OFFSET] &= rows.images.length > 0 ? ~ROWS_END_STATEMENT : ~0;
        }
    }
    free(row);
}

// Adds a hash of the next image. False: it is cut off, or lacks a column.
static bool add_hash(struct rows *rows, int image, const struct table *table, struct value *row, struct text *hashes) {
    if (!binlog_read_row(rows, image, table->columns, row)) {
        return false;
    }
    uint64_t hash = 0;
    for (size_t i = 0; i < table->column_count; i++) {
        if (row[i].state == VALUE_ABSENT) {
            return false;
        }
        hash = row[i].state == VALUE_NULL ? hash + 1 : XXH3_64bits_withSeed(row[i].bytes.at, row[i].bytes.length, hash);
    }
    text_add(hashes, &hash, sizeof hash);
    return !hashes->failed;
}

static int compare_hashes(const void *one, const void *other) { return memcmp(one, other, sizeof(uint64_t)); }

// A row is changed twice by an UPDATE that joins a table with itself, or by a function that a statement calls for each row.
static bool may_change_a_row_twice(const struct table *table, struct bytes event) {
    struct rows rows;
    struct text before = {0};
    struct text after = {0};
    struct value *row = malloc(table->column_count * sizeof *row);
    bool may = !row || !binlog_read_rows(event, &rows);
    while (!may && rows.images.length > 0) {
        may = !add_hash(&rows, 0, table, row, &before) || !add_hash(&rows, 1, table, row, &after);
    }
    const size_t count = may ? 0 : after.length / sizeof(uint64_t);
    if (count > 1) {
        qsort(after.at, count, sizeof(uint64_t), compare_hashes);
    }
    for (size_t i = 0; count > 1 && !may && i < count; i++) {
        may = bsearch(before.at + i * sizeof(uint64_t), after.at, count, sizeof(uint64_t), compare_hashes) != NULL;
    }
    free(row);
    text_free(&before);
    text_free(&after);
    return may;
}

bool keyless_depends_on_order(const struct table *table, struct bytes event) {
    if (table->has_identity || binlog_type(event) == BINLOG_INSERT) {
        return false;
    }
    const bool updates = binlog_type(event) == BINLOG_UPDATE;
    for (size_t i = 0; i < table->key_count; i++) {
        if (table->keys[i].role == KEY_REFERENCED || (table->keys[i].role == KEY_UNIQUE && updates)) {
            return true;
        }
    }
    return updates && may_change_a_row_twice(table, event);
}

bool keyless_may_be_mistaken(const struct table *table, struct bytes event) {
    if (table->has_identity || !table->has_functional_index || binlog_type(event) == BINLOG_INSERT) {
        return false;
    }
    struct rows rows;
    struct value *row = malloc(table->column_count * sizeof *row);
    bool may = !row || !binlog_read_rows(event, &rows);
    while (!may && rows.images.length > 0) {
        may = !binlog_read_row(&rows, 0, table->columns, row);
        for (size_t i = 0; !may && i < table->column_count; i++) {
            may = row[i].state != VALUE_GIVEN || row[i].bytes.length == 0;
        }
        may = may || (binlog_type(event) == BINLOG_UPDATE && !binlog_read_row(&rows, 1, table->columns, row));
    }
    free(row);
    return may;
}
