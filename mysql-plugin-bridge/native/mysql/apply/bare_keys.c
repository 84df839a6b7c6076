// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

#include "bare_keys.h"

#include "mysql/admission/upgrade.h"
#include "mysql/node/node.h"
#include "mysql/statements/series.h"
#include "write_set/mixed.h"

#include <stdlib.h>
#include <string.h>

bool bare_keys_are_possible(void) {
    return !node_has_older_peer() && !node_provider()->mixed->is_on && upgrade_versions().oldest >= MYSQL_8_4;
}

static bool find_map(struct bytes maps, uint64_t id, struct table_map *map) {
    for (struct bytes event; binlog_next(&maps, &event);) {
        if (binlog_read_table_map(event, map) && map->id == id) {
            return true;
        }
    }
    return false;
}

// Returns their number, or 0 if the table lacks one of them.
static size_t read_key(const char *key_columns, size_t column_count, uint8_t *bits) {
    size_t count = 0;
    for (char *rest = NULL; *key_columns; key_columns = rest + 1, count++) {
        const size_t column = strtoul(key_columns, &rest, 10);
        if (*rest != ' ' || column >= column_count) {
            return 0;
        }
        bits[column / 8] |= (uint8_t)(1U << column % 8);
    }
    return count;
}

// The length of a value stands before its bytes.
static bool add_key(const struct rows *rows, const struct column *columns, const struct value *row, const uint8_t *bits, struct text *to) {
    for (size_t i = 0; i < rows->column_count; i++) {
        if (bits[i / 8] >> i % 8 & 1) {
            if (row[i].state != VALUE_GIVEN) {
                return false;
            }
            text_add(to, row[i].bytes.at - columns[i].length_bytes, columns[i].length_bytes + row[i].bytes.length);
        }
    }
    return true;
}

bool bare_keys_add_event(struct bytes event, struct bytes maps, const char *key_columns, struct text *to) {
    static const uint8_t no_nulls[COLUMNS_MAX / 8];
    uint8_t bits[COLUMNS_MAX / 8] = {0};
    struct rows rows;
    struct table_map map;
    if (!binlog_read_rows(event, &rows) || !find_map(maps, rows.table_id, &map) || map.column_count != rows.column_count) {
        return false;
    }
    const size_t key_count = read_key(key_columns, rows.column_count, bits);
    const size_t bit_bytes = (rows.column_count + 7) / 8;
    struct column *columns = calloc(rows.column_count, sizeof *columns);
    struct value *row = calloc(rows.column_count, sizeof *row);
    bool ok = key_count > 0 && key_count <= rows.column_count && columns && row && binlog_read_columns(&map, columns);
    const size_t begins = to->length;
    text_add(to, event.at, (size_t)(rows.present[0] - event.at));
    text_add(to, bits, bit_bytes);
    text_add(to, rows.present[1], binlog_type(event) == BINLOG_UPDATE ? bit_bytes : 0);
    while (ok && rows.images.length > 0) {
        text_add(to, no_nulls, (key_count + 7) / 8);
        ok = binlog_read_row(&rows, 0, columns, row) && add_key(&rows, columns, row, bits, to);
        const uint8_t *new_row = rows.images.at;
        ok = ok && (binlog_type(event) != BINLOG_UPDATE || binlog_read_row(&rows, 1, columns, row));
        text_add(to, new_row, (size_t)(rows.images.at - new_row));
    }
    free(row);
    free(columns);
    if (!to->failed) {
        memcpy(to->at + begins + EVENT_LENGTH_OFFSET, &(uint32_t){(uint32_t)(to->length - begins)}, sizeof(uint32_t));
    }
    return ok && !to->failed;
}
