// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

#include "parent_tables.h"

#include <pthread.h>
#include <stdatomic.h>
#include <stdlib.h>
#include <string.h>

#define XXH_INLINE_ALL
#include <xxhash.h>

enum { SLOTS = 1024 };

// A name may have any character but the zero, at which an answer would end. A table that cannot be opened gives no row, and so no dot.
static const char PARENTS_IN_HEX[] =
    "SELECT CONCAT_WS('', (SELECT GROUP_CONCAT(DISTINCT HEX(unique_constraint_schema), '00', HEX(referenced_table_name), '00' "
    "SEPARATOR '') FROM information_schema.referential_constraints WHERE constraint_schema = %d AND table_name = %n), '.') "
    "FROM information_schema.tables WHERE table_schema = %d AND table_name = %n AND row_format IS NOT NULL";

static pthread_mutex_t lock = PTHREAD_MUTEX_INITIALIZER;
static _Atomic uint64_t generation = 1;
static struct slot {
    uint64_t child;
    uint64_t generation;
    struct text parents_in_hex;
} slots[SLOTS];

static void decode(const struct text *hex, struct text *names) {
    for (size_t at = 0; at + 1 < hex->length; at += 2) {
        const uint8_t byte = (uint8_t)strtoul((const char[]){hex->at[at], hex->at[at + 1], 0}, NULL, 16);
        text_add(names, &byte, 1);
    }
}

bool parent_tables_add(struct object_name child, struct text *names) {
    struct slot asked = {.child = XXH3_64bits_withSeed(child.name, strlen(child.name), XXH3_64bits(child.database, strlen(child.database))),
                         .generation = generation};
    struct slot *slot = &slots[asked.child % SLOTS];
    pthread_mutex_lock(&lock);
    if (slot->child != asked.child || slot->generation != asked.generation) {
        pthread_mutex_unlock(&lock);
        if (!catalog_read(child, PARENTS_IN_HEX, &asked.parents_in_hex) || asked.parents_in_hex.length == 0) {
            text_free(&asked.parents_in_hex);
            return false;
        }
        pthread_mutex_lock(&lock);
        text_free(&slot->parents_in_hex);
        *slot = asked;
    }
    decode(&slot->parents_in_hex, names);
    pthread_mutex_unlock(&lock);
    return true;
}

void parent_tables_forget(void) { generation++; }
