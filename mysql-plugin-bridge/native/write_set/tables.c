// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

#include "tables.h"

#include "base/frames.h"

#include <stdlib.h>
#include <strings.h>

enum { CAPACITY_FIRST = 16 };

bool names_next_table(struct bytes *rest, struct table_name *name) {
    while (rest->length >= sizeof(uint16_t) && rest->length - sizeof(uint16_t) >= get_u16(rest->at)) {
        const struct bytes whole = {rest->at + sizeof(uint16_t), get_u16(rest->at)};
        *rest = (struct bytes){whole.at + whole.length, rest->length - sizeof(uint16_t) - whole.length};
        const uint8_t *zero = memchr(whole.at, 0, whole.length);
        if (zero) {
            const size_t length = (size_t)(zero - whole.at);
            *name = (struct table_name){{whole.at, length}, {zero + 1, whole.length - length - 1}};
            return true;
        }
    }
    return false;
}

// FNV-1a.
static uint64_t hash_part(uint64_t hash, struct bytes part) {
    for (size_t i = 0; i <= part.length; i++) {
        const uint8_t c = i < part.length ? part.at[i] : 0;
        hash = (hash ^ (c >= 'A' && c <= 'Z' ? c | 0x20u : c)) * 0x100000001b3ULL;
    }
    return hash;
}

uint64_t table_hash(struct table_name name) { return hash_part(hash_part(0xcbf29ce484222325ULL, name.database), name.table); }

bool table_is_of_mysql(struct table_name name) {
    static const char mysql[] = "mysql";
    return name.database.length == sizeof mysql - 1 && strncasecmp((const char *)name.database.at, mysql, sizeof mysql - 1) == 0;
}

// The number of hashes below this one.
static size_t rank(const struct table_set *set, uint64_t hash) {
    size_t low = 0;
    for (size_t high = set->count; low < high;) {
        const size_t middle = (low + high) / 2;
        if (set->hashes[middle] < hash) {
            low = middle + 1;
        } else {
            high = middle;
        }
    }
    return low;
}

bool table_set_has(const struct table_set *set, uint64_t hash) {
    const size_t at = rank(set, hash);
    return set->failed || (at < set->count && set->hashes[at] == hash);
}

bool table_set_add(struct table_set *set, uint64_t hash) {
    if (table_set_has(set, hash)) {
        return false;
    }
    if (set->count == set->capacity) {
        const size_t capacity = set->capacity ? 2 * set->capacity : CAPACITY_FIRST;
        uint64_t *hashes = realloc(set->hashes, capacity * sizeof *hashes);
        if (!hashes) {
            set->failed = true;
            return true;
        }
        set->hashes = hashes;
        set->capacity = capacity;
    }
    const size_t at = rank(set, hash);
    memmove(set->hashes + at + 1, set->hashes + at, (set->count++ - at) * sizeof hash);
    set->hashes[at] = hash;
    return true;
}

void table_set_add_names(struct table_set *set, struct bytes names) {
    for (struct table_name name; names_next_table(&names, &name);) {
        table_set_add(set, table_hash(name));
    }
}

bool table_set_meets(const struct table_set *set, struct bytes names) {
    for (struct table_name name; names_next_table(&names, &name);) {
        if (table_set_has(set, table_hash(name))) {
            return true;
        }
    }
    return false;
}

void table_set_free(struct table_set *set) {
    free(set->hashes);
    *set = (struct table_set){0};
}
