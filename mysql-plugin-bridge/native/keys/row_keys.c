// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

#include "row_keys.h"

#include "write_set/lock_keys.h"
#include "write_set/mixed.h"

#include <stdlib.h>
#include <string.h>

void keys_add(struct keys *keys, const char *database, const char *table, struct bytes row, wsrep_key_type_t type) {
    const wsrep_buf_t parts[] = {{database, strlen(database)}, {table, strlen(table)}, {row.at, row.length}};
    keys->failed |= !ws_append_key(keys->ws, parts, !*table ? 1 : row.length ? 3 : 2, type);
}

void keys_add_whole(struct keys *keys, const char *database, const char *table, wsrep_key_type_t type) {
    keys_add(keys, database, table, (struct bytes){0}, type);
}

static bool begins_with(const struct key *key, const struct key *beginning) {
    bool does = key->part_count >= beginning->part_count;
    for (size_t i = 0; does && i < beginning->part_count; i++) {
        does = key->parts[i].column == beginning->parts[i].column;
    }
    return does;
}

bool key_is_like_mariadbs(const struct table *table, const struct key *key) {
    bool is = key->role == KEY_PARENT       ? key->parents_primary == key->part_count
              : key->role == KEY_REFERENCED ? begins_with(key, table->keys) && begins_with(table->keys, key)
                                            : true;
    for (size_t i = 0; i < key->part_count; i++) {
        is &= !key->parts[i].collation && !key->parts[i].prefix && table->columns[key->parts[i].column].kind != COLUMN_REAL;
    }
    return is;
}

static size_t prefix_length(const struct table *table, const struct key_part *part, struct bytes value) {
    if (part->prefix == 0 || value.length <= part->prefix) {
        return value.length;
    }
    if (part->collation && table->collator->prefix_length) {
        return table->collator->prefix_length(part->collation, value, part->prefix);
    }
    size_t characters = 0;
    for (size_t i = 0; i < value.length; i++) {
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

// Equal for all values that the server takes for equal.
static void add_value(struct text *to, const struct table *table, const struct key_part *part, struct bytes value) {
    const struct column *column = &table->columns[part->column];
    value.length = prefix_length(table, part, value);
    if (part->collation) {
        if (part->may_be_padded) {
            value.length = collation_trimmed_length(table->collator, part->collation, value, part->is_utf8);
        } else if (!part->ignores_no_blanks && !table->collator->hashes_as_it_pads) {
            value.length = collation_unpadded_length(table->collator, part->collation, value, part->wide_unit ? part->wide_unit : 1);
        }
        const uint64_t hash = collation_hash(table->collator, part->collation, value);
        text_add(to, &hash, sizeof hash);
    } else if (column->kind == COLUMN_REAL && is_negative_zero(value)) {
        add_zeros(to, value.length);
    } else {
        const size_t padded = column->kind != COLUMN_PADDED_STRING ? 0 : part->prefix ? part->prefix : column->length;
        text_add(to, value.at, value.length);
        add_zeros(to, padded > value.length ? padded - value.length : 0);
    }
}

// Current rows have the highest TIMESTAMP or BIGINT. MariaDB 11.5 has raised the former by its first bit.
static bool is_current_version(struct bytes end) {
    return end.length >= 4 && (end.at[0] | 0x80) == 0xFF && memcmp(end.at + 1, "\xFF\xFF\xFF", 3) == 0;
}

// False: the row has no such key.
static bool spell_key(struct keys *keys, const struct table *table, const struct key *key, const struct value *row) {
    const bool is_foreign = key->role == KEY_REFERENCED || key->role == KEY_PARENT;
    text_clear(&keys->scratch);
    text_add(&keys->scratch, &key->first_byte, 1);
    text_add(&keys->scratch, &key->mark, key->mark ? sizeof key->mark : 0);
    for (size_t i = 0; i < key->part_count; i++) {
        const struct key_part *part = &key->parts[i];
        const struct value *value = &row[part->column];
        if (key->role == KEY_ROW && value->state == VALUE_NULL) {
            text_add(&keys->scratch, "N", 1);
            continue;
        }
        if (value->state != VALUE_GIVEN) { // NULL equals nothing, and refers to nothing
            keys->is_partial |= value->state == VALUE_ABSENT;
            return false;
        }
        if (part->is_period || (part->is_version_end && is_current_version(value->bytes))) {
            continue;
        }
        if (part->is_version_end && is_foreign) {
            return false; // a former version is neither parent nor child
        }
        add_zeros(&keys->scratch, part->is_nullable && !is_foreign); // as MariaDB says that it is not NULL
        add_value(&keys->scratch, table, part, value->bytes);
    }
    return true;
}

static void add_row_key(struct keys *keys, const struct table *table, const struct key *key, const struct value *row,
                        wsrep_key_type_t type) {
    if (!spell_key(keys, table, key, row)) {
        return;
    }
    keys->latest.named_parents |= key->role == KEY_PARENT ? key_bit((size_t)(key - table->keys)) : 0;
    keys->failed |= keys->scratch.failed;
    const struct bytes made = {(const uint8_t *)keys->scratch.at, keys->scratch.length};
    keys_add(keys, key->database, key->table, made, type);
    if (keys->is_mixed && key->role == KEY_PARENT && !keys->failed && key_is_like_mariadbs(table, key)) {
        *keys->scratch.at = KEY_OF_PRIMARY;
        keys_add(keys, key->database, key->table, made, type);
    }
}

// Whether the values of the key are the bytes by which InnoDB's handler names the parent's row.
static bool spells_parents_name(const struct table *table, const struct key *key) {
    bool does = key_is_like_mariadbs(table, key);
    for (size_t i = 0; i < key->part_count; i++) {
        does &= table->columns[key->parts[i].column].kind != COLUMN_STRING;
    }
    return does;
}

// InnoDB locks the parent that a row gets, which other nodes' locking reads must learn.
static void lock_parent(struct keys *keys, const struct table *table, const struct key *key, const struct value *row) {
    if (!spell_key(keys, table, key, row) || keys->scratch.failed) {
        return;
    }
    const size_t skipped = key->mark ? sizeof key->mark : 0;
    keys->scratch.at[skipped] = KEY_OF_PRIMARY;
    const wsrep_buf_t name = {keys->scratch.at + skipped, spells_parents_name(table, key) ? keys->scratch.length - skipped : 0};
    keys->failed |= !lock_keys_mark_parent(keys->ws, key->database, key->table, name);
    if (keys->locks) {
        const char *const child[] = {table->database, table->name};
        held_locks_add_parent(keys->locks, child, (const char *const[]){key->database, key->table}, name);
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

static bool has_unusual_text(const struct key *key, const struct value *row) {
    enum { USUAL_BYTES_MAX = 128 };
    size_t length = 0;
    uint8_t bits = 0;
    for (size_t i = 0; i < key->part_count; i++) {
        const struct bytes text = key->parts[i].collation ? row[key->parts[i].column].bytes : (struct bytes){0};
        for (size_t at = 0; at < text.length; at++) {
            bits |= text.at[at];
        }
        length += text.length;
    }
    return bits >= 0x80 || length > USUAL_BYTES_MAX;
}

// `after` is NULL but for an update.
static void add_row(struct keys *keys, const struct table *table, enum binlog_type type, const struct value *row,
                    const struct value *after) {
    struct reference_changes *latest = &keys->latest;
    for (size_t i = 0; i < table->key_count; i++) {
        const struct key *key = &table->keys[i];
        if (key->role == KEY_ROW) {
            if (type != BINLOG_INSERT) {
                add_row_key(keys, table, key, row, WSREP_KEY_EXCLUSIVE);
            }
            continue;
        }
        const bool changes = !after || is_changed(key, row, after);
        const wsrep_key_type_t key_type = key->role == KEY_PARENT ? WSREP_KEY_REFERENCE : changes ? WSREP_KEY_EXCLUSIVE : WSREP_KEY_UPDATE;
        if (changes || key->role == KEY_IDENTITY || (key->role == KEY_PARENT && !key->is_only_for_changes)) {
            add_row_key(keys, table, key, row, key_type);
        }
        if (changes && after) {
            add_row_key(keys, table, key, after, key_type);
        }
        if (key->role == KEY_PARENT && changes && type != BINLOG_DELETE) {
            lock_parent(keys, table, key, after ? after : row);
        }
        keys->has_counter_key |= key->role == KEY_COUNTER && changes && type != BINLOG_DELETE;
        latest->new_parents |= key->role == KEY_PARENT && changes && type != BINLOG_DELETE ? key_bit(i) : 0;
        latest->leaves_children |= key->role == KEY_REFERENCED && changes && type != BINLOG_INSERT;
        latest->cascades |= type == BINLOG_DELETE ? key->cascades_delete : after && changes && key->cascades_update;
        latest->has_unusual_identity |= key->role == KEY_IDENTITY && type != BINLOG_INSERT && has_unusual_text(key, row);
    }
}

bool keys_add_images(struct keys *keys, const struct table *table, enum binlog_type type, struct rows rows) {
    keys->latest = (struct reference_changes){0};
    if (rows.column_count != table->column_count) {
        return false;
    }
    struct value *row = malloc(2 * table->column_count * sizeof *row);
    struct value *after = row && type == BINLOG_UPDATE ? row + table->column_count : NULL;
    keys->failed |= !row;
    bool ok = true;
    while (row && ok && rows.images.length > 0) {
        ok = binlog_read_row(&rows, 0, table->columns, row) && (!after || binlog_read_row(&rows, 1, table->columns, after));
        if (ok) {
            add_row(keys, table, type, row, after);
        }
    }
    free(row);
    return ok;
}
