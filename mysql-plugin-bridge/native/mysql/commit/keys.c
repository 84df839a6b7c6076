// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

#include "keys.h"

#include "sql/statement.h"
#include "write_set/lock_keys.h"
#include "write_set/mixed.h"

#include <string.h>

// A database has no such names.
static const char DEFINITIONS[] = "\1definitions";
static const char SOURCE_GTIDS[] = "\1gtids";
// Nor has a table this one. It stands for the turns of a whole database.
static const char TURN_OF_DATABASE[] = "\1turn";

static void add_each(struct keys *keys, const struct text *names, wsrep_key_type_t type) {
    keys->failed |= names->failed;
    for (const char *database = NULL, *table = NULL; names_next(names, &database, &table);) {
        keys_add_whole(keys, database, table, type);
    }
}

static const struct bytes TURN = {(const uint8_t[]){KEY_OF_TURN}, 1};

// Not SHARED, as the beginnings of a key are by themselves: a definition must also fail for a write that it has not seen.
static void add_use(struct keys *keys, const char *database, const char *table) {
    keys_add_whole(keys, database, "", WSREP_KEY_REFERENCE);
    keys_add_whole(keys, database, table, WSREP_KEY_REFERENCE);
    keys_add_whole(keys, database, TURN_OF_DATABASE, WSREP_KEY_REFERENCE);
    keys_add(keys, database, table, TURN, WSREP_KEY_REFERENCE);
}

static void add_lane(struct keys *keys, const char *database, const char *table) {
    keys->failed |= !mixed_append_lane(keys->ws, (wsrep_buf_t){database, strlen(database)}, (wsrep_buf_t){table, strlen(table)}, keys->lane,
                                       WSREP_KEY_EXCLUSIVE);
}

static void add_lanes(struct keys *keys, const struct table *table) {
    if (table->is_opaque || table->key_count == 0 || !table->keys[0].is_primary) {
        add_lane(keys, table->database, table->name);
    }
    for (size_t i = 0; i < table->key_count; i++) {
        if (table->is_opaque || !key_is_like_mariadbs(table, &table->keys[i])) {
            add_lane(keys, table->keys[i].database, table->keys[i].table);
        }
    }
}

void keys_add_table(struct keys *keys, const struct table *table) {
    add_use(keys, table->database, table->name);
    keys->is_ordered |= table->has_document_ids;
    keys->is_serial |= strcmp(table->database, "mysql") == 0; // a later write set may need its time zones
    if (keys->is_mixed) {
        add_lanes(keys, table);
    }
    for (size_t i = 0; i < table->key_count; i++) {
        if (table->keys[i].role == KEY_PARENT) {
            add_use(keys, table->keys[i].database, table->keys[i].table);
            if (table->is_opaque) {
                keys_add_whole(keys, table->keys[i].database, table->keys[i].table, WSREP_KEY_EXCLUSIVE);
            }
        }
    }
}

// No event names the rows that InnoDB changes. Whoever writes to one refers to its parent; but they may be parents themselves. A cascade
// that the server logs gets these keys, too.
static void add_cascade(struct keys *keys, const struct table *table) {
    keys->is_serial = true;
    add_each(keys, &table->cascaded_parents, WSREP_KEY_EXCLUSIVE);
    for (const char *database = NULL, *name = NULL; names_next(&table->cascaded, &database, &name);) {
        add_use(keys, database, name);
        keys->failed |= !lock_keys_mark_unknown_changes(keys->ws, database, name);
        if (keys->is_mixed) {
            add_lane(keys, database, name); // MariaDB's writers do not refer to a parent that stays the same
        }
    }
}

bool keys_add_rows(struct keys *keys, const struct table *table, struct bytes event) {
    struct rows rows;
    const enum binlog_type type = binlog_type(event);
    if (!binlog_read_rows(event, &rows) || !keys_add_images(keys, table, type, rows)) {
        return false;
    }
    const uint8_t flags = event.at[ROWS_FLAGS_OFFSET];
    keys->has_unchecked_child |= keys->latest.new_parents && flags & ROWS_NO_FOREIGN_KEY_CHECKS;
    keys->looks_for_children |= keys->latest.leaves_children && !(flags & (ROWS_NO_FOREIGN_KEY_CHECKS | ROWS_CASCADES_ARE_LOGGED));
    if (keys->latest.cascades) {
        add_cascade(keys, table);
    }
    if (table->is_opaque || (!table->has_identity && type != BINLOG_INSERT)) {
        keys_add_whole(keys, table->database, table->name, WSREP_KEY_EXCLUSIVE);
    }
    return true;
}

void keys_add_definition(struct keys *keys, const struct text *names) {
    keys->is_serial = true;
    keys_add_whole(keys, DEFINITIONS, "", WSREP_KEY_EXCLUSIVE);
    add_each(keys, names, WSREP_KEY_EXCLUSIVE);
}

void keys_add_source_gtid(struct keys *keys, const char *gtid) {
    keys_add(keys, SOURCE_GTIDS, SOURCE_GTIDS, (struct bytes){(const uint8_t *)gtid, strlen(gtid)}, WSREP_KEY_EXCLUSIVE);
}

// With the tables' own keys it would also fail the definition whose turn is before.
void keys_add_turn(struct keys *keys, const struct text *names) {
    keys->failed |= names->failed;
    for (const char *database = NULL, *table = NULL; names_next(names, &database, &table);) {
        keys_add(keys, database, *table ? table : TURN_OF_DATABASE, *table ? TURN : (struct bytes){0}, WSREP_KEY_EXCLUSIVE);
    }
}
