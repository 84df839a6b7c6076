// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

#include "generated_keys.h"

#include "base/provider.h"
#include "catalog.h"
#include "write_set/tables.h"

// Other nodes count as writers of a table for so long after their last insert.
#define SHARED_FOR SECOND
// Endpoints have replayed their open transactions by then.
#define TAKEOVER_LASTS (10 * SECOND)

enum { TABLE_BITS = 12, KEY_CELLS = 1 << 14, GAP = 1000 };

// Tables share these. A time of writing only rises, so the sharing can report a key as taken, but never hide one.
static struct table_cell {
    _Atomic int64_t written_at;
    _Atomic uint64_t inserted_into; // a table_mark
    _Atomic int64_t inserted_at;
} tables[1 << TABLE_BITS];
static _Atomic int64_t keys_written_at[KEY_CELLS];
static _Atomic int64_t last_applied;
static _Atomic uint64_t members; // their count, and this node's place in the lower half

static struct {
    pthread_mutex_t lock;
    _Atomic int64_t until;
    uint64_t definitions; // catalog_changes() at its beginning
    struct table_set with_gap;
} takeover = {.lock = PTHREAD_MUTEX_INITIALIZER};

static uint64_t hash_of(const void *table) { return (uintptr_t)table * UINT64_C(0x9E3779B97F4A7C15) >> 32; }

static struct table_cell *cell_of(const void *table) { return &tables[hash_of(table) >> (32 - TABLE_BITS)]; }

static _Atomic int64_t *cell_of_key(const void *table, uint64_t key) { return &keys_written_at[(hash_of(table) + key) % KEY_CELLS]; }

// A new table may get the address of one that was dropped, and must begin with the key 1.
static uint64_t table_mark(const void *table) { return (uintptr_t)table ^ catalog_changes() << 48; }

static void raise_to(_Atomic int64_t *cell, int64_t value) {
    for (int64_t known = *cell; known < value && !atomic_compare_exchange_weak(cell, &known, value);) {
    }
}

void generated_keys_set_members(uint32_t place, uint32_t count) { members = (uint64_t)count << 32 | place; }

void generated_keys_take_over(int64_t now) {
    pthread_mutex_lock(&takeover.lock);
    table_set_free(&takeover.with_gap);
    takeover.definitions = catalog_changes();
    takeover.until = now + TAKEOVER_LASTS;
    pthread_mutex_unlock(&takeover.lock);
}

void generated_keys_note_applied(const void *table, uint64_t key, bool is_insert, int64_t seqno, int64_t now) {
    struct table_cell *cell = cell_of(table);
    raise_to(cell_of_key(table, key), now);
    raise_to(&cell->written_at, now);
    raise_to(&last_applied, seqno);
    if (is_insert) {
        atomic_store_explicit(&cell->inserted_at, now, memory_order_relaxed);
        atomic_store_explicit(&cell->inserted_into, table_mark(table), memory_order_relaxed);
    }
}

bool generated_keys_may_be_taken(const void *table, uint64_t key, const struct drawn_keys *drawn) {
    return key >= drawn->first && key <= drawn->last && cell_of(table)->written_at >= drawn->at && *cell_of_key(table, key) >= drawn->at;
}

int64_t generated_keys_last_applied(void) { return last_applied; }

// After DDL the table may be a new one, of which the former writer has given out no key.
static bool lacks_gap(const void *table, int64_t now) {
    if (now >= takeover.until) {
        return false;
    }
    pthread_mutex_lock(&takeover.lock);
    const bool lacks = takeover.definitions == catalog_changes() && !table_set_has(&takeover.with_gap, (uintptr_t)table);
    pthread_mutex_unlock(&takeover.lock);
    return lacks;
}

struct key_skip generated_keys_plan(const void *table, uint64_t count, uint64_t step, bool is_wide, int64_t now) {
    if (is_wide && lacks_gap(table, now)) {
        return (struct key_skip){.spare = GAP, .is_gap = true};
    }
    const struct table_cell *cell = cell_of(table);
    const uint64_t view = members;
    const bool is_shared = view != 0 && cell->inserted_into == table_mark(table) && now - cell->inserted_at < SHARED_FOR;
    if (!is_shared || step != 1 || (count > 1 && !is_wide)) {
        return (struct key_skip){0};
    }
    // The keys fall into blocks of `count`, which belong to the members in turn.
    return (struct key_skip){.spare = (view >> 32) * count - 1, .place = (uint32_t)view * count};
}

// The gap counts only now that the counter is behind it. A statement that has come meanwhile leaves a gap of its own.
uint64_t generated_keys_skip(const void *table, struct key_skip skip, uint64_t first) {
    if (skip.is_gap) {
        pthread_mutex_lock(&takeover.lock);
        table_set_add(&takeover.with_gap, (uintptr_t)table);
        pthread_mutex_unlock(&takeover.lock);
        return skip.spare;
    }
    const uint64_t period = skip.spare + 1;
    return (skip.place + period - (first - 1) % period) % period;
}
