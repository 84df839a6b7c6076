// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

#include "description.h"

#include "base/protections.h"
#include "base/provider.h"
#include "cascades.h"
#include "collations.h"
#include "foreign_keys.h"
#include "frm.h"
#include "local_query.h"
#include "write_set/mixed.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

// One thread describes at a time, so the foreign keys are read once after each DDL statement.
static pthread_mutex_t lock = PTHREAD_MUTEX_INITIALIZER;
static struct foreign_keys foreign_keys;
static uint64_t foreign_keys_as_of = UINT64_MAX; // catalog_changes()

struct describing {
    struct table *table;
    const struct frm *frm;
    bool failed;
};

// How a table's primary key stands in the keys that the server makes.
enum primary_form {
    PRIMARY_OTHER,         // there is none, or the server transforms its values
    PRIMARY_RAW_IN_INNODB, // InnoDB names a parent, or a row that a cascade reaches, by the bytes that the events have
    PRIMARY_RAW            // so does the server for the row's own writers
};

static enum primary_form primary_form(const struct frm *frm) {
    const bool may_be_raw = frm->has_primary_key && frm->version_end == FRM_NO_COLUMN && !frm->keys->has_period;
    enum primary_form form = may_be_raw ? PRIMARY_RAW : PRIMARY_OTHER;
    for (size_t i = 0; form != PRIMARY_OTHER && i < frm->keys->part_count; i++) {
        const struct frm_column *column = &frm->columns[frm->keys->parts[i].column];
        form = column->collation || column->is_real ? PRIMARY_OTHER : column->has_plugin_type ? PRIMARY_RAW_IN_INNODB : form;
    }
    return form;
}

static bool refers_to_primary(const struct foreign_key *foreign, const struct frm *parent) {
    bool does = parent->has_primary_key && parent->keys->part_count == foreign->column_count;
    for (size_t i = 0; does && i < foreign->column_count; i++) {
        does = frm_column_named(parent, foreign->sides[SIDE_PARENT].columns[i]) == parent->keys->parts[i].column;
    }
    return does;
}

// FNV-1a. Its first bit is set, since 0 is no mark.
static uint32_t mark_with(uint32_t mark, const char *column) {
    do {
        mark = (mark ^ (uint8_t)(*column >= 'A' && *column <= 'Z' ? *column | 0x20 : *column)) * 0x01000193;
    } while (*column++);
    return mark | 1U << 31;
}

static struct key new_key(enum key_role role, const char *database, const char *table) {
    struct key key = {.role = role};
    snprintf(key.database, sizeof key.database, "%s", database);
    snprintf(key.table, sizeof key.table, "%s", table);
    return key;
}

static void add_key(struct describing *d, const struct key *key) {
    struct table *table = d->table;
    struct key *keys = realloc(table->keys, (table->key_count + 1) * sizeof *keys);
    d->failed |= !keys;
    if (keys) {
        table->keys = keys;
        keys[table->key_count++] = *key;
    }
}

static void add_part(struct describing *d, struct key *key, struct frm_key_part of) {
    if (of.column >= d->table->column_count) {
        d->table->is_opaque = true;
        return;
    }
    struct key_part *part = &key->parts[key->part_count++];
    *part = (struct key_part){.column = of.column, .prefix = of.prefix_bytes, .is_version_end = of.column == d->frm->version_end};
    const unsigned number = d->frm->columns[of.column].collation;
    part->collation = number ? collation_numbered(number) : NULL;
    if (!part->collation) {
        d->table->is_opaque |= number != 0;
        return;
    }
    part->prefix /= collation_widest(part->collation);
    part->is_utf8 = collation_is_of_utf8(part->collation);
    part->may_be_padded = d->frm->columns[of.column].is_char && !collation_pads(part->collation); // InnoDB pads a CHAR all the same
    d->table->is_opaque |= part->may_be_padded && !part->is_utf8 && collation_widest(part->collation) > 1;
}

static void add_unique_key(struct describing *d, const struct frm_key *unique, enum key_role role) {
    struct key key = new_key(role, d->table->database, d->table->name);
    key.first_byte = KEY_OF_VALUES;
    for (size_t i = 0; i < unique->part_count; i++) {
        key.mark = mark_with(key.mark, d->frm->columns[unique->parts[i].column].name);
        add_part(d, &key, unique->parts[i]);
    }
    for (size_t i = 0; i < key.part_count; i++) {
        const size_t column = key.parts[i].column;
        key.parts[i].is_period = unique->has_period && (column == d->frm->period[0] || column == d->frm->period[1]);
    }
    d->table->locks_other_rows |= unique->is_hashed || unique->has_period;
    add_key(d, &key);
}

// The server's key for such a row is a hash of its memory, which has addresses, as that of a GEOMETRY. Fewer columns would do as well.
static void add_key_of_row(struct describing *d) {
    struct key key = new_key(KEY_ROW, d->table->database, d->table->name);
    key.first_byte = KEY_OF_VALUES;
    for (size_t i = 0; i < d->table->column_count && key.part_count < KEY_PARTS_MAX; i++) {
        if (!d->frm->columns[i].is_virtual) {
            key.parts[key.part_count++].column = i;
        }
    }
    add_key(d, &key);
}

static void add_key_of_counter(struct describing *d, size_t column) {
    for (size_t i = 0; i < d->frm->key_count; i++) {
        const struct frm_key *unique = &d->frm->keys[i];
        const bool is_alone = unique->part_count == 1 || (unique->part_count == 2 && unique->parts[1].column == d->frm->version_end);
        if (is_alone && unique->parts->column == column) {
            return;
        }
    }
    struct key key = new_key(KEY_COUNTER, d->table->database, d->table->name);
    key.first_byte = KEY_OF_COUNTER;
    add_part(d, &key, (struct frm_key_part){column, 0});
    add_key(d, &key);
}

// Both sides of a foreign key come to the same bytes, since both go by the parent's definition. `parent` is NULL if there is none.
static struct key key_of_side(struct describing *d, const struct foreign_key *foreign, enum foreign_side side, const struct frm *parent) {
    const struct foreign_table *of_parent = &foreign->sides[SIDE_PARENT];
    struct key key = new_key(side == SIDE_CHILD ? KEY_PARENT : KEY_REFERENCED, of_parent->database, of_parent->name);
    key.parents_primary = parent && refers_to_primary(foreign, parent) ? foreign->column_count : 0;
    const enum primary_form form = key.parents_primary ? primary_form(parent) : PRIMARY_OTHER;
    key.first_byte = form == PRIMARY_OTHER ? KEY_OF_FOREIGN : KEY_OF_PRIMARY;
    key.is_named_by_server = form == PRIMARY_RAW;
    for (size_t i = 0; i < foreign->column_count; i++) {
        key.mark = form == PRIMARY_OTHER ? mark_with(key.mark, of_parent->columns[i]) : 0;
        add_part(d, &key, (struct frm_key_part){frm_column_named(d->frm, foreign->sides[side].columns[i]), 0});
    }
    if (d->table->is_versioned) {
        add_part(d, &key, (struct frm_key_part){d->frm->version_end, 0});
    }
    return key;
}

// With NO PAD, InnoDB compares a CHAR and a VARCHAR otherwise than it has sorted them. So any new parent can hide another one.
static bool may_hide_parent(const struct frm *child, const struct frm *parent, const struct foreign_key *foreign, const struct key *key) {
    bool may = false;
    for (size_t i = 0; i < key->part_count && i < foreign->column_count; i++) {
        const size_t column = frm_column_named(parent, foreign->sides[SIDE_PARENT].columns[i]);
        may |= key->parts[i].collation && !collation_pads(key->parts[i].collation) && column != FRM_NO_COLUMN &&
               parent->columns[column].is_char != child->columns[key->parts[i].column].is_char;
    }
    return may;
}

static void add_parent(struct describing *d, const struct foreign_key *foreign) {
    struct frm parent;
    const bool exists = frm_read(foreign->sides[SIDE_PARENT].database, foreign->sides[SIDE_PARENT].name, &parent);
    struct key key = key_of_side(d, foreign, SIDE_CHILD, exists ? &parent : NULL);
    d->table->is_opaque |= exists ? may_hide_parent(d->frm, &parent, foreign, &key) : !parent.is_missing;
    frm_free(&parent);
    // A row's writers need not name its parent if no cascade reaches the row, or if InnoDB then names it as they do.
    key.is_only_for_changes = !(foreign->actions & (ON_DELETE | ON_UPDATE)) || primary_form(d->frm) == PRIMARY_RAW;
    add_key(d, &key);
}

// The delete of a versioned row is logged as an update.
static void add_child(struct describing *d, const struct foreign_key *foreign) {
    struct table *table = d->table;
    struct key key = key_of_side(d, foreign, SIDE_PARENT, d->frm);
    key.cascades_delete = foreign->actions & ON_DELETE;
    key.cascades_update = foreign->actions & (table->is_versioned ? ON_UPDATE | ON_DELETE : ON_UPDATE);
    for (size_t i = 0; i < table->key_count; i++) {
        if (table->keys[i].role == KEY_REFERENCED && table->keys[i].mark == key.mark) {
            table->keys[i].cascades_delete |= key.cascades_delete;
            table->keys[i].cascades_update |= key.cascades_update;
            return;
        }
    }
    add_key(d, &key);
}

static void add_foreign_keys(struct describing *d, enum foreign_side side) {
    const struct foreign_key_range range = foreign_keys_of(&foreign_keys, side, d->table->database, d->table->name);
    for (size_t i = 0; i < range.count; i++) {
        if (range.keys[i]->is_garbled) {
            d->table->is_opaque = true;
        } else {
            (side == SIDE_CHILD ? add_parent : add_child)(d, range.keys[i]);
        }
    }
}

// InnoDB and the server pad a CHAR differently. That comes to the same only for ASCII, and only if InnoDB stores a byte for each character.
static bool is_named_by_cascades(const struct frm *frm) {
    bool is = frm->has_primary_key && frm->version_end == FRM_NO_COLUMN;
    for (size_t i = 0; is && i < frm->keys->part_count; i++) {
        const struct frm_column *column = &frm->columns[frm->keys->parts[i].column];
        const void *collation = column->collation ? collation_numbered(column->collation) : NULL;
        is = !column->has_plugin_type && (!column->collation || (collation && collation_narrowest(collation) == 1 && !frm->is_redundant));
    }
    return is;
}

static bool fill(struct describing *d, const struct table_map *map) {
    struct table *table = d->table;
    const struct frm *frm = d->frm;
    *table = (struct table){.id = map->id, .column_count = map->column_count, .collator = &mariadb_collator, .holders = 1,
                            .is_versioned = frm->version_end != FRM_NO_COLUMN, .is_named_by_cascades = is_named_by_cascades(frm)};
    snprintf(table->database, sizeof table->database, "%s", map->database);
    snprintf(table->name, sizeof table->name, "%s", map->name);
    table->columns = calloc(map->column_count, sizeof *table->columns);
    if (!table->columns || map->column_count > frm->column_count) {
        return false;
    }
    bool has_readable_rows = binlog_read_columns(map, table->columns);
    for (size_t i = primary_form(frm) == PRIMARY_RAW; i < frm->key_count; i++) {
        add_unique_key(d, &frm->keys[i], i == 0 && frm->has_primary_key ? KEY_IDENTITY : KEY_UNIQUE);
    }
    add_foreign_keys(d, SIDE_CHILD);
    add_foreign_keys(d, SIDE_PARENT);
    if (!frm->has_primary_key) {
        add_key_of_row(d);
    }
    for (size_t i = 0; i < frm->column_count; i++) {
        has_readable_rows &= !frm->columns[i].has_unknown_size;
        if (frm->columns[i].is_counter) {
            add_key_of_counter(d, i);
        }
    }
    table->is_opaque |= table->key_count > 0 && !has_readable_rows;
    return !d->failed && cascades_describe(&foreign_keys, table);
}

static struct table *describe(const struct table_map *map) {
    struct frm frm;
    struct describing d = {.frm = &frm};
    d.table = frm_read(map->database, map->name, &frm) ? malloc(sizeof *d.table) : NULL;
    if (d.table && !fill(&d, map)) {
        catalog_give_back(d.table);
        d.table = NULL;
    }
    frm_free(&frm);
    return d.table;
}

static bool has_foreign_keys_as_of(const struct provider *p, uint64_t as_of) {
    if (foreign_keys_as_of != as_of) {
        foreign_keys_free(&foreign_keys);
        const bool are_read = foreign_keys_read(&foreign_keys);
        foreign_keys_as_of = are_read ? as_of : UINT64_MAX;
        if (!are_read && !protection_is_off(PROTECTION_FOREIGN_KEYS)) {
            provider_log(p, WSREP_LOG_WARN, "The foreign keys cannot be read from information_schema.innodb_sys_foreign and "
                         "innodb_sys_foreign_cols. Until they can, this node's transactions conflict with all others that write the same "
                         "tables. Do not turn these two plugins off");
        }
        protection_set(PROTECTION_FOREIGN_KEYS, are_read);
    }
    return foreign_keys_as_of == as_of;
}

struct table *description_take(const struct provider *p, const struct table_map *map) {
    uint64_t as_of;
    struct table *table = catalog_find(map, &as_of);
    if (table || local_query_runs_here()) { // another query would wait for this one
        return table;
    }
    pthread_mutex_lock(&lock);
    table = catalog_find(map, &as_of); // whoever was before in line may have wanted the same
    if (!table && has_foreign_keys_as_of(p, as_of)) {
        table = describe(map);
        if (table) {
            catalog_keep(map, table, as_of);
        }
    }
    pthread_mutex_unlock(&lock);
    return table;
}
