// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

#include "lacking_keys.h"

#include "base/protections.h"
#include "base/provider.h"
#include "base/symbols.h"
#include "collations.h"
#include "description.h"
#include "keys/row_keys.h"
#include "sql/statement.h"
#include "write_set/lock_keys.h"
#include "write_set/mixed.h"
#include "write_set/tables.h"

#include <stdlib.h>
#include <string.h>

enum { LANES = 8 };

static const struct bytes ALL_ROWS = {(const uint8_t[]){KEY_OF_ALL_ROWS}, 1};

static bool has_descriptions;

struct adding {
    struct provider *provider;
    struct keys keys;
    struct text maps;    // the events that map the tables of the statement at hand
    struct table *table; // of the latest rows
    bool is_blind;       // the keys of some rows are not known
};

void lacking_keys_init(void) {
    if (server_is_mariadb()) {
        protection_set(PROTECTION_ROW_KEYS, collations_find());
        has_descriptions = !protection_is_off(PROTECTION_ROW_KEYS);
    }
}

static void add_lane(struct keys *keys, const char *database, const char *table, unsigned lane, wsrep_key_type_t type) {
    keys_add(keys, database, table, (struct bytes){(const uint8_t[]){KEY_OF_CASCADES, (uint8_t)(lane % LANES)}, 2}, type);
}

static unsigned own_lane(struct provider *p) {
    pthread_mutex_lock(&p->lock);
    const unsigned lane = p->view ? (unsigned)p->view->my_idx : 0;
    pthread_mutex_unlock(&p->lock);
    return lane;
}

// InnoDB names each row that a cascade reaches, and each parent that it checks. So the write set has the names of those tables.
static bool is_named(const struct table_set *named, const char *database, const char *table) {
    return table_set_has(named, table_hash(table_name_of(database, table)));
}

static void add_all_rows(struct keys *keys, const struct text *names, const struct table_set *named, wsrep_key_type_t type) {
    for (const char *database = NULL, *table = NULL; names_next(names, &database, &table);) {
        if (is_named(named, database, table)) {
            keys_add(keys, database, table, ALL_ROWS, type);
        }
    }
}

static void add_cascade(struct adding *adding, enum binlog_type type) {
    struct keys *keys = &adding->keys;
    const struct table *table = adding->table;
    struct table_set named = {0};
    table_set_add_names(&named, (struct bytes){keys->ws->names.at, keys->ws->names.length});
    add_all_rows(keys, &table->cascaded, &named, WSREP_KEY_REFERENCE);
    if (type == BINLOG_DELETE || table->is_versioned) {
        add_all_rows(keys, &table->taken_by_deletes, &named, WSREP_KEY_EXCLUSIVE);
    }
    if (type == BINLOG_UPDATE) {
        add_all_rows(keys, &table->taken_by_updates, &named, WSREP_KEY_EXCLUSIVE);
    }
    for (const char *database = NULL, *name = NULL; names_next(&table->cascaded, &database, &name);) {
        keys->failed |= is_named(&named, database, name) && !lock_keys_mark_unknown_changes(keys->ws, database, name);
    }
    for (const char *database = NULL, *name = NULL; names_next(&table->cascaded_parents, &database, &name);) {
        if (is_named(&named, database, name)) {
            add_lane(keys, database, name, own_lane(adding->provider), WSREP_KEY_EXCLUSIVE);
        }
    }
    table_set_free(&named);
}

// A cascade from further up may reach the parent. It has only InnoDB's keys, of the parent's row and of this one.
static bool may_miss_cascade(const struct adding *adding, size_t number, enum binlog_type type, bool is_checked) {
    const struct key *key = &adding->table->keys[number];
    const struct reference_changes *latest = &adding->keys.latest;
    const bool misses_parent = latest->new_parents & key_bit(number) && !(key->parents_primary && is_checked);
    const bool misses_row = type != BINLOG_INSERT && !key->is_only_for_changes &&
                            (!adding->table->is_named_by_cascades || latest->has_unusual_identity);
    return key->first_byte != KEY_OF_PRIMARY && (misses_parent || misses_row);
}

static void add_parent(struct adding *adding, size_t number, enum binlog_type type, bool is_checked) {
    struct keys *keys = &adding->keys;
    const struct key *key = &adding->table->keys[number];
    keys_add(keys, key->database, key->table, ALL_ROWS, WSREP_KEY_REFERENCE);
    for (unsigned lane = may_miss_cascade(adding, number, type, is_checked) ? 0 : LANES; lane < LANES; lane++) {
        add_lane(keys, key->database, key->table, lane, WSREP_KEY_REFERENCE);
    }
    keys->has_unchecked_child |= !is_checked;
    if (!is_checked && !key->is_named_by_server) { // a node of release 1.0.0 has only the server's key for the parent's row
        keys_add_whole(keys, key->database, key->table, WSREP_KEY_EXCLUSIVE);
    }
}

// With log_bin_compress. The first byte tells how many bytes of the length follow, the highest first.
static bool uncompress_images(struct bytes *images, uint8_t **plain) {
    int (*uncompress)(const uint8_t *from, uint8_t *to, uint32_t length, uint32_t *plain_length);
    const size_t length_bytes = images->length > 0 ? images->at[0] & 7 : 0;
    if (!symbol_bind(&uncompress, SYMBOL_BINLOG_UNCOMPRESS) || length_bytes >= images->length) {
        return false;
    }
    uint32_t length = 0;
    for (size_t i = 1; i <= length_bytes; i++) {
        length = length << 8 | images->at[i];
    }
    *plain = length > 0 ? malloc(length) : NULL;
    const bool ok = *plain && uncompress(images->at, *plain, (uint32_t)images->length, &length) == 0;
    *images = (struct bytes){*plain, length};
    return ok;
}

static bool add_images(struct adding *adding, struct bytes event, enum binlog_type type, struct rows rows) {
    uint8_t *plain = NULL;
    const bool ok = (binlog_is_rows_v1(event) || uncompress_images(&rows.images, &plain)) &&
                    keys_add_images(&adding->keys, adding->table, type, rows);
    free(plain);
    return ok && !adding->keys.is_partial;
}

static bool find_map(const struct adding *adding, uint64_t id, struct table_map *map) {
    struct bytes maps = {(const uint8_t *)adding->maps.at, adding->maps.length};
    for (struct bytes event; binlog_next(&maps, &event);) {
        if (memcmp(event.at + EVENT_HEADER, &id, TABLE_ID_BYTES) == 0) {
            return binlog_read_table_map(event, map);
        }
    }
    return false;
}

static void leave_table(struct adding *adding) {
    if (adding->table) {
        catalog_give_back(adding->table);
        adding->table = NULL;
    }
}

// Without the description nothing names the parents of unchecked rows. But whoever cascades has a key of the child's table, too.
static bool find_table(struct adding *adding, uint64_t id, bool is_checked) {
    if (adding->table && adding->table->id == id) {
        return true;
    }
    leave_table(adding);
    struct table_map map;
    if (!find_map(adding, id, &map)) {
        return false;
    }
    keys_add(&adding->keys, map.database, map.name, ALL_ROWS, WSREP_KEY_REFERENCE);
    adding->table = description_take(adding->provider, &map);
    if (!adding->table && !is_checked) {
        keys_add_whole(&adding->keys, map.database, map.name, WSREP_KEY_EXCLUSIVE);
        adding->keys.has_unchecked_child = true;
    }
    return adding->table != NULL;
}

static void add_rows(struct adding *adding, struct bytes event) {
    struct keys *keys = &adding->keys;
    struct rows rows;
    const bool is_read = binlog_read_rows(event, &rows);
    const bool is_checked = is_read && !(event.at[ROWS_FLAGS_OFFSET] & ROWS_NO_FOREIGN_KEY_CHECKS);
    if (is_read && rows.images.length == 0) {
        return; // it only ends its statement
    }
    if (!is_read || !find_table(adding, rows.table_id, is_checked)) {
        adding->is_blind = true;
        return;
    }
    const struct table *table = adding->table;
    const enum binlog_type type = binlog_plain_type(event) - BINLOG_INSERT_V1 + BINLOG_INSERT;
    keys->latest = (struct reference_changes){0};
    if (table->is_opaque || (table->key_count > 0 && !add_images(adding, event, type, rows))) {
        adding->is_blind = true;
        keys->latest = (struct reference_changes){.named_parents = UINT64_MAX, .new_parents = UINT64_MAX};
        keys->latest.cascades = type != BINLOG_INSERT;
    }
    keys->is_serial |= table->locks_other_rows;
    for (size_t i = 0; i < table->key_count; i++) {
        if (table->keys[i].role == KEY_PARENT && keys->latest.named_parents & key_bit(i)) {
            add_parent(adding, i, type, is_checked);
        }
    }
    if (keys->latest.cascades && is_checked) {
        add_cascade(adding, type);
    }
}

// MariaDB maps every table that a statement has locked for writing, but adds keys only for rows that change. An applier compares each map
// with its table, so the write set must conflict with DDL on all of them.
static void add_map(struct adding *adding, struct bytes event) {
    struct table_map map;
    if (binlog_read_table_map(event, &map)) {
        keys_add_whole(&adding->keys, map.database, map.name, WSREP_KEY_SHARED);
        text_add(&adding->maps, event.at, event.length);
    }
}

// These keys add no name, so the names stay where they are.
static void take_named_tables(struct keys *keys) {
    struct bytes names = {keys->ws->names.at, keys->ws->names.length};
    for (struct table_name name; names_next_table(&names, &name);) {
        const wsrep_buf_t parts[] = {{name.database.at, name.database.length}, {name.table.at, name.table.length}, {ALL_ROWS.at, 1}};
        keys->failed |= !ws_append_key(keys->ws, parts, WS_KEY_PARTS_MAX, WSREP_KEY_EXCLUSIVE);
    }
    keys->is_serial = true;
}

bool lacking_keys_add(struct provider *p, struct write_set *ws, struct held_locks *locks, uint32_t *flags, bool *has_counter_key) {
    struct adding adding = {.provider = p, .keys = {.ws = ws, .locks = locks}};
    struct bytes events = {ws->data.at, ws->data.length};
    for (struct bytes event; binlog_next(&events, &event);) {
        if (binlog_type(event) == BINLOG_TABLE_MAP) {
            add_map(&adding, event);
        } else if (binlog_is_any_rows_v1(event)) {
            if (has_descriptions) {
                add_rows(&adding, event);
            }
            if (event.length > ROWS_FLAGS_OFFSET && event.at[ROWS_FLAGS_OFFSET] & ROWS_END_STATEMENT) {
                text_clear(&adding.maps);
            }
        }
    }
    if (adding.is_blind) {
        take_named_tables(&adding.keys);
    }
    *flags |= (adding.keys.is_serial ? WSREP_FLAG_PA_UNSAFE : 0) | (adding.keys.has_unchecked_child ? WSREP_FLAG_IMPLICIT_DEPS : 0);
    *has_counter_key = adding.keys.has_counter_key;
    leave_table(&adding);
    text_free(&adding.maps);
    text_free(&adding.keys.scratch);
    return !adding.keys.failed;
}
