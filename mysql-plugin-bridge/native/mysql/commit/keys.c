// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

#include "keys.h"

#include "sql/statement.h"
#include "write_set/mixed.h"

#include <stdlib.h>
#include <string.h>

// The first byte of a row's key, beside those of mixed.h.
enum { KEY_OF_TURN = 0xFE, KEY_OF_FOREIGN = 0xFF };

// A database has no such names.
static const char DEFINITIONS[] = "\1definitions";
static const char SOURCE_GTIDS[] = "\1gtids";
// Nor has a table this one. It stands for the turns of a whole database.
static const char TURN_OF_DATABASE[] = "\1turn";

// An empty table stands for its database.
static void add(struct keys *keys, const char *database, const char *table, struct bytes row, wsrep_key_type_t type) {
    const wsrep_buf_t parts[] = {{database, strlen(database)}, {table, strlen(table)}, {row.at, row.length}};
    keys->failed |= !ws_append_key(keys->ws, parts, !*table ? 1 : row.length ? 3 : 2, type);
}

static void add_whole(struct keys *keys, const char *database, const char *table, wsrep_key_type_t type) {
    add(keys, database, table, (struct bytes){0}, type);
}

static void add_each(struct keys *keys, const struct text *names, wsrep_key_type_t type) {
    keys->failed |= names->failed;
    for (const char *database = NULL, *table = NULL; names_next(names, &database, &table);) {
        add_whole(keys, database, table, type);
    }
}

static const struct bytes TURN = {(const uint8_t[]){KEY_OF_TURN}, 1};

// Not SHARED, as the beginnings of a key are by themselves: a definition must also fail for a write that it has not seen.
static void add_use(struct keys *keys, const char *database, const char *table) {
    add_whole(keys, database, "", WSREP_KEY_REFERENCE);
    add_whole(keys, database, table, WSREP_KEY_REFERENCE);
    add_whole(keys, database, TURN_OF_DATABASE, WSREP_KEY_REFERENCE);
    add(keys, database, table, TURN, WSREP_KEY_REFERENCE);
}

static void add_lane(struct keys *keys, const char *database, const char *table) {
    keys->failed |= !mixed_append_lane(keys->ws, (wsrep_buf_t){database, strlen(database)}, (wsrep_buf_t){table, strlen(table)}, keys->lane,
                                       WSREP_KEY_EXCLUSIVE);
}

static bool begins_with(const struct key *key, const struct key *beginning) {
    bool does = key->part_count >= beginning->part_count;
    for (size_t i = 0; does && i < beginning->part_count; i++) {
        does = key->parts[i].column == beginning->parts[i].column;
    }
    return does;
}

// Whether MariaDB makes the same bytes of it. It names a parent by the index that the parent has, so only the primary one is sure.
static bool is_like_mariadbs(const struct table *table, const struct key *key) {
    bool is = key->role == KEY_PARENT       ? key->parents_primary == key->part_count
              : key->role == KEY_REFERENCED ? begins_with(key, table->keys) && begins_with(table->keys, key)
                                            : true;
    for (size_t i = 0; i < key->part_count; i++) {
        is &= !key->parts[i].collation && !key->parts[i].prefix && table->columns[key->parts[i].column].kind != COLUMN_REAL;
    }
    return is;
}

static void add_lanes(struct keys *keys, const struct table *table) {
    if (table->is_opaque || table->key_count == 0 || !table->keys[0].is_primary) {
        add_lane(keys, table->database, table->name);
    }
    for (size_t i = 0; i < table->key_count; i++) {
        if (table->is_opaque || !is_like_mariadbs(table, &table->keys[i])) {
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
                add_whole(keys, table->keys[i].database, table->keys[i].table, WSREP_KEY_EXCLUSIVE);
            }
        }
    }
}

static size_t prefix_length(const struct key_part *part, struct bytes value) {
    size_t characters = 0;
    for (size_t i = 0; part->prefix && i < value.length; i++) {
        if ((!part->is_utf8 || (value.at[i] & 0xC0) != 0x80) && characters++ == part->prefix) {
            return i;
        }
    }
    return value.length;
}

static bool is_negative_zero(struct bytes value) {
    static const uint8_t zeros[sizeof(double)];
    return value.at[value.length - 1] == 0x80 && memcmp(value.at, zeros, value.length - 1) == 0;
}

static void add_zeros(struct text *to, size_t count) {
    for (size_t i = 0; i < count; i++) {
        text_add(to, "", 1);
    }
}

// Without the last characters that weigh as a blank or as nothing. Collations without padding are all of UTF-8.
static size_t trimmed_length(const CHARSET *collation, struct bytes text) {
    const uint64_t blank = server_collation_hash(collation, (const uint8_t *)" ", 1);
    const uint64_t nothing = server_collation_hash(collation, text.at, 0);
    for (size_t start = text.length; start > 0;) {
        if ((text.at[--start] & 0xC0) != 0x80) {
            const uint64_t last = server_collation_hash(collation, text.at + start, text.length - start);
            if (last != blank && last != nothing) {
                break;
            }
            text.length = start;
        }
    }
    return text.length;
}

// Of the shortest beginning that equals the text. A collation's hash leaves out trailing blanks, but not all that compares like them.
static size_t unpadded_length(const CHARSET *collation, struct bytes text) {
    enum { CHARACTER_BYTES_MAX = 4 };
    for (size_t cut = 1; cut <= CHARACTER_BYTES_MAX && cut <= text.length; cut++) {
        if (collation->collation->compare(collation, text.at, text.length - cut, text.at, text.length) == 0) {
            text.length -= cut;
            cut = 0;
        }
    }
    return text.length;
}

// Equal for all values that the server takes for equal.
static void add_value(struct text *to, const struct key_part *part, const struct column *column, struct bytes value) {
    value.length = prefix_length(part, value);
    if (part->collation) {
        const size_t length = part->ignores_no_blanks ? value.length : unpadded_length(part->collation, value);
        const uint64_t hash = server_collation_hash(part->collation, value.at, length);
        text_add(to, &hash, sizeof hash);
    } else if (column->kind == COLUMN_REAL && is_negative_zero(value)) {
        add_zeros(to, value.length);
    } else {
        const size_t padded = column->kind != COLUMN_PADDED_STRING ? 0 : part->prefix ? part->prefix : column->length;
        text_add(to, value.at, value.length);
        add_zeros(to, padded > value.length ? padded - value.length : 0);
    }
}

static void add_row_key(struct keys *keys, const struct table *table, const struct key *key, const struct value *row,
                        wsrep_key_type_t type) {
    const bool is_foreign = key->role == KEY_REFERENCED || key->role == KEY_PARENT;
    const uint8_t first = is_foreign ? KEY_OF_FOREIGN : key->is_primary ? KEY_OF_PRIMARY : KEY_OF_UNIQUE;
    text_clear(&keys->scratch);
    text_add(&keys->scratch, &first, 1);
    for (size_t i = 0; i < key->part_count; i++) {
        const struct key_part *part = &key->parts[i];
        const struct value *value = &row[part->column];
        if (value->state != VALUE_GIVEN) { // NULL equals nothing, and refers to nothing
            keys->is_partial |= value->state == VALUE_ABSENT;
            return;
        }
        struct bytes bytes = value->bytes;
        if (is_foreign && part->collation && part->ignores_no_blanks) { // CHAR, which drops blanks, may refer to VARCHAR
            bytes.length = trimmed_length(part->collation, bytes);
        }
        add_zeros(&keys->scratch, part->is_nullable && !is_foreign); // as MariaDB says that it is not NULL
        add_value(&keys->scratch, part, &table->columns[part->column], bytes);
    }
    keys->failed |= keys->scratch.failed;
    const struct bytes made = {(const uint8_t *)keys->scratch.at, keys->scratch.length};
    add(keys, key->database, key->table, made, type);
    if (keys->is_mixed && key->role == KEY_PARENT && !keys->failed && is_like_mariadbs(table, key)) {
        *keys->scratch.at = KEY_OF_PRIMARY;
        add(keys, key->database, key->table, made, type);
    }
}

// By the bytes, as InnoDB decides whether to cascade.
static bool is_changed(const struct key *key, const struct value *before, const struct value *after) {
    for (size_t i = 0; i < key->part_count; i++) {
        const struct value *a = &before[key->parts[i].column];
        const struct value *b = &after[key->parts[i].column];
        if (a->state != b->state || a->state == VALUE_ABSENT || a->bytes.length != b->bytes.length ||
            (a->bytes.length && memcmp(a->bytes.at, b->bytes.at, a->bytes.length) != 0)) {
            return true;
        }
    }
    return false;
}

// Tells whether the change cascades. `after` is NULL but for an update.
static bool add_row(struct keys *keys, const struct table *table, enum binlog_type type, const struct value *row,
                    const struct value *after) {
    bool cascades = false;
    for (size_t i = 0; i < table->key_count; i++) {
        const struct key *key = &table->keys[i];
        const bool changes = !after || is_changed(key, row, after);
        const wsrep_key_type_t key_type = key->role == KEY_PARENT ? WSREP_KEY_REFERENCE : changes ? WSREP_KEY_EXCLUSIVE : WSREP_KEY_UPDATE;
        if (changes || key->role == KEY_IDENTITY || key->role == KEY_PARENT) {
            add_row_key(keys, table, key, row, key_type);
        }
        if (changes && after) {
            add_row_key(keys, table, key, after, key_type);
        }
        keys->latest.refers_anew |= key->role == KEY_PARENT && changes && type != BINLOG_DELETE;
        keys->latest.leaves_children |= key->role == KEY_REFERENCED && changes && type != BINLOG_INSERT;
        cascades |= type == BINLOG_DELETE ? key->cascades_delete : after && changes && key->cascades_update;
    }
    return cascades;
}

// No event names the rows that InnoDB changes. Whoever writes to one refers to its parent; but they may be parents themselves. A cascade
// that the server logs gets these keys, too.
static void add_cascade(struct keys *keys, const struct table *table) {
    keys->is_serial = true;
    add_each(keys, &table->cascaded_parents, WSREP_KEY_EXCLUSIVE);
    for (const char *database = NULL, *name = NULL; names_next(&table->cascaded, &database, &name);) {
        add_use(keys, database, name);
        if (keys->is_mixed) {
            add_lane(keys, database, name); // MariaDB's writers do not refer to a parent that stays the same
        }
    }
}

bool keys_add_rows(struct keys *keys, const struct table *table, struct bytes event) {
    struct rows rows;
    if (!binlog_read_rows(event, &rows) || rows.column_count != table->column_count) {
        return false;
    }
    const enum binlog_type type = binlog_type(event);
    struct value *row = malloc(2 * table->column_count * sizeof *row);
    struct value *after = row && type == BINLOG_UPDATE ? row + table->column_count : NULL;
    keys->failed |= !row;
    bool ok = true;
    bool cascades = false;
    keys->latest = (struct reference_changes){0};
    while (row && ok && rows.images.length > 0) {
        ok = binlog_read_row(&rows, 0, table->columns, row) && (!after || binlog_read_row(&rows, 1, table->columns, after));
        cascades |= ok && add_row(keys, table, type, row, after);
    }
    free(row);
    const uint8_t flags = event.at[ROWS_FLAGS_OFFSET];
    keys->has_unchecked_child |= keys->latest.refers_anew && flags & ROWS_NO_FOREIGN_KEY_CHECKS;
    keys->looks_for_children |= keys->latest.leaves_children && !(flags & (ROWS_NO_FOREIGN_KEY_CHECKS | ROWS_CASCADES_ARE_LOGGED));
    if (cascades) {
        add_cascade(keys, table);
    }
    if (table->is_opaque || (!table->has_identity && type != BINLOG_INSERT)) {
        add_whole(keys, table->database, table->name, WSREP_KEY_EXCLUSIVE);
    }
    return ok;
}

void keys_add_definition(struct keys *keys, const struct text *names) {
    keys->is_serial = true;
    add_whole(keys, DEFINITIONS, "", WSREP_KEY_EXCLUSIVE);
    add_each(keys, names, WSREP_KEY_EXCLUSIVE);
}

void keys_add_source_gtid(struct keys *keys, const char *gtid) {
    add(keys, SOURCE_GTIDS, SOURCE_GTIDS, (struct bytes){(const uint8_t *)gtid, strlen(gtid)}, WSREP_KEY_EXCLUSIVE);
}

// With the tables' own keys it would also fail the definition whose turn is before.
void keys_add_turn(struct keys *keys, const struct text *names) {
    keys->failed |= names->failed;
    for (const char *database = NULL, *table = NULL; names_next(names, &database, &table);) {
        add(keys, database, *table ? table : TURN_OF_DATABASE, *table ? TURN : (struct bytes){0}, WSREP_KEY_EXCLUSIVE);
    }
}
