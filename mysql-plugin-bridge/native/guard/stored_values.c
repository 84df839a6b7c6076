// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

#include "stored_values.h"

#include "mariadb/frm.h"
#include "mariadb/server_classes.h"
#include "mariadb/table_share.h"
#include "mariadb/vtable.h"
#include "own_kill.h"
#include "server.h"
#include "table_facts.h"

#include <string.h>

// A statement and its triggers meet old rows in so many such tables at most.
enum { TABLES_MAX = 16, ER_OUT_OF_RESOURCES = 1041 };

// The beginning of the server's class handler.
struct handler {
    const void *methods;
    const void *share;
};

static struct {
    int (*read_by_key)(struct handler *, uint8_t *record, unsigned index, const uint8_t *key, unsigned long parts, int comparison);
    int (*read_by_place)(struct handler *, uint8_t *record, uint8_t *place);
    int (*update)(struct handler *, uint8_t *old_record, const uint8_t *record);
    int (*delete)(struct handler *, uint8_t *record);
    void *(*allocate)(void *session, size_t bytes); // zeros, which the server frees with the statement
} server;

static _Atomic bool is_watching;

// The row that a statement has last read through a handler.
static _Thread_local struct old_row {
    const struct handler *handler;
    unsigned long long query_id; // the pointers are valid only within that statement
    const uint8_t *record;
    size_t bytes;
    uint8_t *mask; // has the bits of the stored generated columns
    uint8_t *copy;
} old_rows[TABLES_MAX];
static _Thread_local size_t next_place;

static struct old_row *find(const struct handler *handler) {
    for (size_t i = 0; i < TABLES_MAX; i++) {
        if (old_rows[i].handler == handler) {
            return &old_rows[i];
        }
    }
    return NULL;
}

static size_t end_of(const struct frm *frm, const struct frm_column *column) {
    size_t end = frm->record_bytes;
    for (size_t i = 0; i < frm->column_count; i++) {
        end = frm->columns[i].offset > column->offset && frm->columns[i].offset < end ? frm->columns[i].offset : end;
    }
    return end;
}

static void fill_mask(const struct frm *frm, uint8_t *mask) {
    size_t null_bit = frm->first_null_bit;
    for (const struct frm_column *column = frm->columns; column < frm->columns + frm->column_count; column++) {
        if (column->is_stored_expression && column->offset < frm->record_bytes) {
            memset(mask + column->offset, UINT8_MAX, end_of(frm, column) - column->offset);
            mask[null_bit / CHAR_BIT] |= (uint8_t)(column->is_nullable << null_bit % CHAR_BIT);
        }
        null_bit += column->is_nullable;
    }
}

// NULL: the statement is stopped.
static struct old_row *prepare(void *session, const struct handler *handler, struct object_name table) {
    struct old_row *row = find(handler);
    if (row && row->query_id == mariadb.query_id(session)) {
        return row;
    }
    struct frm frm;
    uint8_t *room = frm_read(table.database, table.name, &frm) ? server.allocate(session, 2 * frm.record_bytes) : NULL;
    if (room) {
        fill_mask(&frm, room);
        row = row ? row : &old_rows[next_place++ % TABLES_MAX];
        *row = (struct old_row){handler, mariadb.query_id(session), NULL, frm.record_bytes, room, room + frm.record_bytes};
    } else {
        own_kill(session, KILL_QUERY, ER_OUT_OF_RESOURCES, "The table's definition cannot be read. Check the memory and open_files_limit");
    }
    frm_free(&frm);
    return room ? row : NULL;
}

static void keep(const struct handler *handler, const uint8_t *record) {
    void *session = mariadb.session();
    struct object_name table;
    if (!session || !mariadb.is_local(session) || !mariadb.replicates(session) ||
        !mariadb_runs(session, "insert insert_select replace replace_select load ") ||
        !table_share_read_names(handler->share, &table.database, &table.name) || !(table_facts_dependence(table) & STORES_VALUES)) {
        return;
    }
    struct old_row *row = prepare(session, handler, table);
    if (row) {
        row->record = record;
        memcpy(row->copy, record, row->bytes);
    }
}

static void restore(const struct handler *handler, uint8_t *record) {
    const struct old_row *row = is_watching ? find(handler) : NULL;
    if (row && row->record == record && row->query_id == mariadb.query_id(mariadb.session())) {
        for (size_t i = 0; i < row->bytes; i++) {
            record[i] = (uint8_t)((record[i] & ~row->mask[i]) | (row->copy[i] & row->mask[i]));
        }
    }
}

static int read_by_key(struct handler *handler, uint8_t *record, unsigned index, const uint8_t *key, unsigned long parts, int comparison) {
    const int error = server.read_by_key(handler, record, index, key, parts, comparison);
    if (is_watching && !error) {
        keep(handler, record);
    }
    return error;
}

static int read_by_place(struct handler *handler, uint8_t *record, uint8_t *place) {
    const int error = server.read_by_place(handler, record, place);
    if (is_watching && !error) {
        keep(handler, record);
    }
    return error;
}

static int update(struct handler *handler, uint8_t *old_record, const uint8_t *record) {
    restore(handler, old_record);
    return server.update(handler, old_record, record);
}

static int delete(struct handler *handler, uint8_t *record) {
    restore(handler, record);
    return server.delete(handler, record);
}

// A function has the same place in all handlers, and Aria's are exported.
static bool stand_in(void *const *methods, enum symbol of_aria, void *original, void *instead) {
    const int index = server_class_index("ha_maria", of_aria);
    if (index >= 0) {
        memcpy(original, methods + index, sizeof *methods);
    }
    return index >= 0 && vtable_put(methods + index, instead);
}

bool stored_values_install(void) {
    void *const *methods = server_class_methods("ha_innobase");
    return methods && symbol_bind(&server.allocate, SYMBOL_THD_CALLOC) &&
           server_class_replace("ha_innobase", SYMBOL_HANDLER_READ_BY_KEY, &server.read_by_key, (void *)read_by_key) &&
           stand_in(methods, SYMBOL_ARIA_READ_BY_PLACE, &server.read_by_place, (void *)read_by_place) &&
           stand_in(methods, SYMBOL_HANDLER_UPDATE, &server.update, (void *)update) &&
           stand_in(methods, SYMBOL_ARIA_DELETE_ROW, &server.delete, (void *)delete);
}

void stored_values_watch(void) { is_watching = true; }
