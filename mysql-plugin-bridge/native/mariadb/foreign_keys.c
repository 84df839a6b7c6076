// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

#include "foreign_keys.h"

#include "base/symbols.h"
#include "base/text.h"
#include "local_query.h"
#include "write_set/binlog.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

enum { SHOWN_PATH_MAX = 193, FILE_NAME_BYTES = 512, KEY_COLUMNS_MAX = 32 };

struct reading {
    struct foreign_keys *keys;
    struct text records;
    bool failed;
};

static char *copy(struct reading *reading, const char *text) {
    char *copied = strdup(text);
    reading->failed |= !copied;
    return copied;
}

static char *decode(struct reading *reading, const char *file_name, size_t length) {
    unsigned (*table_name_of)(const char *from, char *to, size_t size, bool is_quiet);
    symbol_bind(&table_name_of, SYMBOL_FILENAME_TO_TABLENAME);
    char from[FILE_NAME_BYTES];
    char name[NAME_BYTES];
    snprintf(from, sizeof from, "%.*s", (int)length, file_name);
    table_name_of(from, name, sizeof name, true);
    return copy(reading, name);
}

static void on_key(void *context, const char *const *fields) {
    struct reading *reading = context;
    struct foreign_key key = {.id = copy(reading, fields[0]),
                              .column_count = strtoul(fields[3], NULL, 10) % (KEY_COLUMNS_MAX + 1),
                              .actions = (unsigned)strtoul(fields[4], NULL, 10)};
    for (enum foreign_side side = SIDE_CHILD; side <= SIDE_PARENT; side++) {
        const char *path = fields[1 + side];
        const char *slash = strchrnul(path, '/');
        const char *name = *slash ? slash + 1 : slash;
        key.sides[side] = (struct foreign_table){copy(reading, path), decode(reading, path, (size_t)(slash - path)),
                                                 decode(reading, name, strlen(name)), calloc(key.column_count + 1, sizeof(char *))};
        reading->failed |= !key.sides[side].columns;
        key.is_garbled |= strlen(path) >= SHOWN_PATH_MAX;
    }
    text_add(&reading->records, &key, sizeof key);
}

static int compare_ids(const void *a, const void *b) {
    return strcmp(((const struct foreign_key *)a)->id, ((const struct foreign_key *)b)->id);
}

static void on_column(void *context, const char *const *fields) {
    struct reading *reading = context;
    const struct foreign_key wanted = {.id = (char *)fields[0]};
    struct foreign_key *key = bsearch(&wanted, reading->keys->all, reading->keys->count, sizeof wanted, compare_ids);
    const size_t place = strtoul(fields[3], NULL, 10);
    if (!key) {
        return; // DDL has added it since the first query
    }
    if (place >= key->column_count || key->sides[SIDE_CHILD].columns[place]) {
        key->is_garbled = true;
        return;
    }
    key->sides[SIDE_CHILD].columns[place] = copy(reading, fields[1]);
    key->sides[SIDE_PARENT].columns[place] = copy(reading, fields[2]);
    key->columns_read++;
}

// The server would join these two tables by comparing each row with each.
static void read_dictionary(void *session, void *context) {
    struct reading *reading = context;
    struct foreign_keys *keys = reading->keys;
    const unsigned error = local_query_select(session, "SELECT id, for_name, ref_name, n_cols, type "
                                                       "FROM information_schema.innodb_sys_foreign", on_key, reading);
    keys->all = (struct foreign_key *)reading->records.at;
    keys->count = reading->records.length / sizeof *keys->all;
    reading->failed |= error != 0 || reading->records.failed;
    if (!reading->failed && keys->count > 0) {
        qsort(keys->all, keys->count, sizeof *keys->all, compare_ids);
        const unsigned second_error = local_query_select(session, "SELECT id, for_col_name, ref_col_name, pos "
                                                                  "FROM information_schema.innodb_sys_foreign_cols", on_column, reading);
        reading->failed |= second_error != 0;
    }
}

static int compare_paths(const void *a, const void *b, void *side) {
    const enum foreign_side of = *(const enum foreign_side *)side;
    return strcmp((*(const struct foreign_key *const *)a)->sides[of].path, (*(const struct foreign_key *const *)b)->sides[of].path);
}

bool foreign_keys_read(struct foreign_keys *keys) {
    *keys = (struct foreign_keys){0};
    struct reading reading = {.keys = keys};
    if (!local_query_session(read_dictionary, &reading) || reading.failed) {
        return false;
    }
    for (enum foreign_side side = SIDE_CHILD; side <= SIDE_PARENT; side++) {
        keys->by_path[side] = calloc(keys->count + 1, sizeof(struct foreign_key *));
        if (!keys->by_path[side]) {
            return false;
        }
        for (size_t i = 0; i < keys->count; i++) {
            keys->all[i].is_garbled |= keys->all[i].columns_read != keys->all[i].column_count || keys->all[i].column_count == 0;
            keys->by_path[side][i] = &keys->all[i];
        }
        qsort_r((void *)keys->by_path[side], keys->count, sizeof(struct foreign_key *), compare_paths, &side);
    }
    return true;
}

static void free_side(const struct foreign_table *table, size_t column_count) {
    for (size_t i = 0; table->columns && i < column_count; i++) {
        free(table->columns[i]);
    }
    free((void *)table->columns);
    free(table->path);
    free(table->database);
    free(table->name);
}

void foreign_keys_free(struct foreign_keys *keys) {
    for (size_t i = 0; i < keys->count; i++) {
        free(keys->all[i].id);
        free_side(&keys->all[i].sides[SIDE_CHILD], keys->all[i].column_count);
        free_side(&keys->all[i].sides[SIDE_PARENT], keys->all[i].column_count);
    }
    free(keys->all);
    free((void *)keys->by_path[SIDE_CHILD]);
    free((void *)keys->by_path[SIDE_PARENT]);
    *keys = (struct foreign_keys){0};
}

// The number of keys whose path on that side is below this one; with `or_equal`, that is not above it.
static size_t rank(const struct foreign_keys *keys, enum foreign_side side, const char *path, bool or_equal) {
    size_t low = 0;
    for (size_t high = keys->count; low < high;) {
        const size_t middle = (low + high) / 2;
        if (strncmp(keys->by_path[side][middle]->sides[side].path, path, SHOWN_PATH_MAX) < (int)or_equal) {
            low = middle + 1;
        } else {
            high = middle;
        }
    }
    return low;
}

struct foreign_key_range foreign_keys_of(const struct foreign_keys *keys, enum foreign_side side, const char *database, const char *table) {
    unsigned (*file_name_of)(const char *from, char *to, size_t size);
    symbol_bind(&file_name_of, SYMBOL_TABLENAME_TO_FILENAME);
    char path[2 * FILE_NAME_BYTES];
    const size_t slash = file_name_of(database, path, FILE_NAME_BYTES);
    path[slash] = '/';
    file_name_of(table, path + slash + 1, FILE_NAME_BYTES);
    const size_t first = rank(keys, side, path, false);
    return (struct foreign_key_range){keys->by_path[side] + first, rank(keys, side, path, true) - first};
}
