// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

// The rules by which several nodes draw AUTO_INCREMENT values with the step 1: docs/internals/generated-keys.md. A table is known here by
// an address that all its open handlers share.
#ifndef CARILLON_KEYS_GENERATED_KEYS_H
#define CARILLON_KEYS_GENERATED_KEYS_H

#include <stdbool.h>
#include <stdint.h>

// The keys that a statement has reserved. No applier had written one of them before `at`, which is a time of now_ns().
struct drawn_keys {
    uint64_t first;
    uint64_t last;
    int64_t at;
};

// How a statement passes over keys that others may have.
struct key_skip {
    uint64_t spare; // it reserves so many more than it needs
    uint64_t place; // its first key, less 1, has this remainder by `spare` + 1
    bool is_gap;    // it passes over all spare keys
};

// The cluster has a primary view with this node at `place`, counted from 0.
void generated_keys_set_members(uint32_t place, uint32_t count);
// This node is about to become the writer after another one.
void generated_keys_take_over(int64_t now);

// An applier has written a row with that key, and the table's counter is beyond it.
void generated_keys_note_applied(const void *table, uint64_t key, bool is_insert, int64_t seqno, int64_t now);
// Whether an applier may have written a row with that key since it was drawn. False is certain.
bool generated_keys_may_be_taken(const void *table, uint64_t key, const struct drawn_keys *drawn);
// The highest seqno of a write set of which an applier has written a row with an AUTO_INCREMENT column.
int64_t generated_keys_last_applied(void);

// `is_wide`: the column has room for a gap.
struct key_skip generated_keys_plan(const void *table, uint64_t count, uint64_t step, bool is_wide, int64_t now);
// The statement has reserved its keys and the spare ones from `first` on. Returns how many of them it leaves unused at the beginning.
uint64_t generated_keys_skip(const void *table, struct key_skip skip, uint64_t first);

#endif
