// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

#include "catalog.h"

#include <pthread.h>
#include <stdlib.h>
#include <string.h>

#define XXH_INLINE_ALL
#include <xxhash.h>

enum { BUCKETS = 1024 };

static pthread_mutex_t lock = PTHREAD_MUTEX_INITIALIZER;
static struct table *buckets[BUCKETS]; // at most one description of each name
static _Atomic uint64_t changes;
static _Thread_local uint64_t own_changes;

// Under the lock.
static struct table **place_of(const struct table_map *map) {
    const uint64_t hash = XXH3_64bits_withSeed(map->name, strlen(map->name), XXH3_64bits(map->database, strlen(map->database)));
    struct table **place = &buckets[hash % BUCKETS];
    while (*place && (strcmp((*place)->name, map->name) != 0 || strcmp((*place)->database, map->database) != 0)) {
        place = &(*place)->next;
    }
    return place;
}

struct table *catalog_find(const struct table_map *map, uint64_t *as_of) {
    pthread_mutex_lock(&lock);
    struct table *table = *place_of(map);
    if (table && table->id == map->id) {
        table->holders++;
    } else {
        table = NULL;
    }
    *as_of = changes;
    pthread_mutex_unlock(&lock);
    return table;
}

void catalog_keep(const struct table_map *map, struct table *table, uint64_t as_of) {
    pthread_mutex_lock(&lock);
    if (as_of == changes) {
        struct table **place = place_of(map);
        if (*place) {
            table->next = (*place)->next;
            catalog_give_back(*place);
        }
        table->holders++;
        *place = table;
    }
    pthread_mutex_unlock(&lock);
}

static void free_table(struct table *table) {
    free(table->columns);
    free(table->keys);
    text_free(&table->cascaded);
    text_free(&table->taken_by_deletes);
    text_free(&table->taken_by_updates);
    text_free(&table->cascaded_parents);
    text_free(&table->changed_words);
    free(table);
}

void catalog_give_back(struct table *table) {
    if (--table->holders == 0) {
        free_table(table);
    }
}

uint64_t catalog_changes(void) { return changes; }

uint64_t catalog_changes_by_other_threads(void) { return changes - own_changes; }

void catalog_forget(void) {
    pthread_mutex_lock(&lock);
    changes++;
    own_changes++;
    for (size_t i = 0; i < BUCKETS; i++) {
        while (buckets[i]) {
            struct table *table = buckets[i];
            buckets[i] = table->next;
            catalog_give_back(table);
        }
    }
    pthread_mutex_unlock(&lock);
}
