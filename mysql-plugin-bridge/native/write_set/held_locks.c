// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

#include "held_locks.h"

#include "write_set.h"

#include <stdlib.h>
#include <string.h>

enum { INDEX_SLOTS = 2 * HELD_ROWS_MAX, TABLES_KEPT = 32 };

static uint16_t *slot_of(const struct held_locks *locks, uint64_t hash) {
    uint32_t slot = (uint32_t)hash % INDEX_SLOTS;
    while (locks->index[slot] && locks->rows[locks->index[slot] - 1].hash != hash) {
        slot = (slot + 1) % INDEX_SLOTS;
    }
    return &locks->index[slot];
}

// No search for an earlier row passes the slot of the last one.
static void drop_last_row(struct held_locks *locks) { *slot_of(locks, locks->rows[--locks->row_count].hash) = 0; }

void held_locks_clear(struct held_locks *locks) {
    while (locks->row_count > 0) {
        drop_last_row(locks);
    }
    if (locks->table_capacity > TABLES_KEPT) {
        held_locks_free(locks);
    }
    *locks = (struct held_locks){locks->tables, .table_capacity = locks->table_capacity, .rows = locks->rows, .index = locks->index};
}

void held_locks_free(struct held_locks *locks) {
    free(locks->tables);
    free(locks->rows);
    free(locks->index);
    *locks = (struct held_locks){0};
}

static wsrep_buf_t name_of(const char *text) { return (wsrep_buf_t){text, strnlen(text, HELD_NAME_BYTES - 1)}; }

static struct held_table *find_table(const struct held_locks *locks, uint64_t hash) {
    for (uint32_t i = locks->table_count; i > 0; i--) {
        if (locks->tables[i - 1].hash == hash) {
            return &locks->tables[i - 1];
        }
    }
    return NULL;
}

static bool make_room(struct held_locks *locks) {
    if (!locks->rows) {
        locks->rows = malloc(HELD_ROWS_MAX * sizeof *locks->rows);
    }
    if (!locks->index) {
        locks->index = calloc(INDEX_SLOTS, sizeof *locks->index);
    }
    const uint32_t capacity = 2 * locks->table_capacity + 2;
    struct held_table *tables = locks->table_count == locks->table_capacity ? realloc(locks->tables, capacity * sizeof *tables) : NULL;
    if (tables) {
        locks->tables = tables;
        locks->table_capacity = capacity;
    }
    return locks->rows && locks->index && locks->table_count < locks->table_capacity;
}

struct held_table *held_locks_table(struct held_locks *locks, const char *database, const char *name, int64_t now) {
    const wsrep_buf_t names[] = {name_of(database), name_of(name)};
    const uint64_t hash = ws_hash_key(names, 2);
    struct held_table *table = find_table(locks, hash);
    if (table) {
        return table;
    }
    if (!make_room(locks)) {
        locks->has_failed = true;
        return NULL;
    }
    table = &locks->tables[locks->table_count++];
    memset(table, 0, offsetof(struct held_table, names));
    table->hash = hash;
    table->since = now;
    for (int i = 0; i < 2; i++) {
        table->lengths[i] = (uint8_t)names[i].len;
        memcpy(table->names[i], names[i].ptr, names[i].len);
    }
    return table;
}

void held_table_names(const struct held_table *table, wsrep_buf_t names[2]) {
    for (int i = 0; i < 2; i++) {
        names[i] = (wsrep_buf_t){table->names[i], table->lengths[i]};
    }
}

uint64_t held_table_row(const struct held_table *table, wsrep_buf_t name) {
    wsrep_buf_t parts[WS_KEY_PARTS_MAX] = {[2] = name};
    held_table_names(table, parts);
    return name.len > 0 && name.len <= ROW_NAME_BYTES_MAX ? ws_hash_key(parts, WS_KEY_PARTS_MAX) : ROW_UNKNOWN;
}

static uint32_t number_of(const struct held_locks *locks, const struct held_table *table) { return (uint32_t)(table - locks->tables); }

// NULL: the row is unknown, or there is no room for it.
static struct held_row *enter(struct held_locks *locks, const struct held_table *table, uint64_t hash, int64_t now) {
    uint16_t *slot = hash != ROW_UNKNOWN ? slot_of(locks, hash) : NULL;
    if (slot && !*slot && !held_locks_are_full(locks)) {
        locks->rows[locks->row_count] = (struct held_row){.hash = hash, .since = now, .table = number_of(locks, table), .is_parent = true};
        *slot = (uint16_t)++locks->row_count;
    }
    return slot && *slot ? &locks->rows[*slot - 1] : NULL;
}

static bool is_latest(const struct held_locks *locks, const struct held_table *table, unsigned kind) {
    return locks->latest == kind && locks->latest_table == number_of(locks, table);
}

void held_locks_read(struct held_locks *locks, struct held_table *table, uint64_t row, bool is_exclusive, int64_t now) {
    const uint32_t before = locks->row_count;
    table->duplicates -= is_latest(locks, table, LATEST_DUPLICATE); // REPLACE and upserts read the row that they have met
    struct held_row *held = enter(locks, table, row, now);
    locks->latest = !held ? LATEST_UNKNOWN_ROW : locks->row_count > before ? LATEST_ROW : LATEST_NOTHING;
    locks->latest_table = number_of(locks, table);
    if (held) {
        held->is_exclusive |= is_exclusive;
        held->is_parent = false;
    } else {
        table->unknown_rows++;
        table->has_unknown = true;
    }
}

void held_locks_change(struct held_locks *locks, struct held_table *table, uint64_t row, int64_t now) {
    table->unknown_rows -= is_latest(locks, table, LATEST_UNKNOWN_ROW);
    locks->latest = LATEST_NOTHING;
    struct held_row *held = enter(locks, table, row, now);
    if (held) {
        held->is_changed = held->is_exclusive = true;
        held->is_parent = false;
    } else {
        table->has_unknown_changes = true;
    }
}

void held_locks_meet_duplicate(struct held_locks *locks, struct held_table *table) {
    table->duplicates++;
    locks->latest = LATEST_DUPLICATE;
    locks->latest_table = number_of(locks, table);
}

void held_locks_drop_latest(struct held_locks *locks, struct held_table *table) {
    table->unknown_rows -= is_latest(locks, table, LATEST_UNKNOWN_ROW);
    if (is_latest(locks, table, LATEST_ROW)) {
        drop_last_row(locks);
        locks->early_count -= locks->early_count > locks->row_count;
    }
    locks->latest = LATEST_NOTHING;
}

void held_locks_make_early(struct held_locks *locks, bool with_writes) {
    while (locks->early_count < locks->row_count) {
        locks->rows[locks->early_count++].is_early = true;
    }
    for (uint32_t i = 0; i < locks->table_count; i++) {
        locks->tables[i].has_early_unknown = locks->tables[i].has_unknown;
        locks->tables[i].has_early_writes |= with_writes && locks->tables[i].has_writes;
    }
}

void held_locks_add_parent(struct held_locks *locks, const char *const child[2], const char *const parent[2], wsrep_buf_t name) {
    const struct held_table *written = find_table(locks, ws_hash_key((const wsrep_buf_t[]){name_of(child[0]), name_of(child[1])}, 2));
    if (!written || !written->has_early_writes) {
        return; // the parent's key conflicts with all that may not happen to it before the commit
    }
    const int64_t since = written->since;
    struct held_table *table = held_locks_table(locks, parent[0], parent[1], since);
    if (!table) {
        return;
    }
    table->since = since < table->since ? since : table->since;
    struct held_row *held = enter(locks, table, held_table_row(table, name), since);
    if (held) {
        held->is_early = true;
    } else {
        table->is_early_parent = true;
    }
}
