// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

#include "parent_writes.h"

#include "base/protections.h"
#include "base/symbols.h"

#include <pthread.h>
#include <stdatomic.h>
#include <stdio.h>

#define STILL_RUNS INT64_MAX

// The server reports a row right after it has changed it. DDL that ends between the two must still be known then.
enum { WATCHES_KEPT = 16, CHILDREN_MAX = 4, FILE_NAME_BYTES = 512, TABLE_SLOTS = 16384 };

struct spelled_table {
    char database[NAME_BYTES];
    char name[NAME_BYTES];
};

struct children {
    struct spelled_table tables[CHILDREN_MAX];
    size_t count; // it may exceed CHILDREN_MAX
};

struct watch {
    // Each changed row reads these two without the lock, so that the writers of most other tables never take it.
    _Atomic int64_t until;       // statements from this query id on have begun after the DDL
    _Atomic uint64_t named_bits; // has the bit of each table in `named`
    struct table_set named;
    struct table_set exempt;
    struct children children;
    bool may_add_foreign_key;
};

static pthread_mutex_t lock = PTHREAD_MUTEX_INITIALIZER;
static struct watch watches[WATCHES_KEPT];
static size_t latest;
static _Atomic int64_t watched_until; // of the latest watch. Each changed row reads it without the lock

// Statements that may add a foreign key are numbered as they end. A table's slot has the number of the latest one that has named it.
// A transaction can outlast any number of them, so tables share slots, and none is forgotten.
static _Atomic uint64_t additions;
static _Atomic uint64_t latest_addition_of[TABLE_SLOTS];

static uint64_t bit_of(uint64_t hash) { return UINT64_C(1) << (hash % 64); }

static uint64_t bits_of(const struct table_set *tables) {
    uint64_t bits = tables->failed ? UINT64_MAX : 0;
    for (size_t i = 0; i < tables->count; i++) {
        bits |= bit_of(tables->hashes[i]);
    }
    return bits;
}

static struct spelled_table spelled(struct table_name name) {
    struct spelled_table table;
    snprintf(table.database, sizeof table.database, "%.*s", (int)name.database.length, (const char *)name.database.at);
    snprintf(table.name, sizeof table.name, "%.*s", (int)name.table.length, (const char *)name.table.at);
    return table;
}

uint64_t table_hash_in_innodb(struct table_name of) {
    unsigned (*encode)(const char *from, char *to, size_t size);
    if (!symbol_bind(&encode, SYMBOL_TABLENAME_TO_FILENAME)) {
        return table_hash(of);
    }
    const struct spelled_table table = spelled(of);
    char database[FILE_NAME_BYTES];
    char name[FILE_NAME_BYTES];
    return table_hash((struct table_name){{(const uint8_t *)database, encode(table.database, database, sizeof database)},
                                          {(const uint8_t *)name, encode(table.name, name, sizeof name)}});
}

void parent_writes_watch(const struct ddl_statement *statement, struct bytes names) {
    if (!(statement->alters_table || statement->may_add_foreign_key) || !server_thread() ||
        protection_is_off(PROTECTION_PARENT_WRITES)) {
        return;
    }
    struct table_set named = {0};
    table_set_add_names(&named, names);
    if (named.count <= 1 && !named.failed) { // the table has no parent
        table_set_free(&named);
        return;
    }
    struct children children = {0};
    for (struct table_name name; names_next_table(&names, &name);) {
        const struct spelled_table table = spelled(name);
        table_set_add(&named, table_hash_in_innodb(name));
        if (ddl_statement_may_change(statement, table.name)) {
            children.tables[children.count++ % CHILDREN_MAX] = table;
        }
    }
    pthread_mutex_lock(&lock);
    latest = (latest + 1) % WATCHES_KEPT;
    struct watch *watch = &watches[latest];
    table_set_free(&watch->named);
    table_set_free(&watch->exempt);
    watch->named = named;
    watch->children = children;
    watch->may_add_foreign_key = statement->may_add_foreign_key;
    watch->named_bits = bits_of(&named);
    watch->until = STILL_RUNS;
    watched_until = STILL_RUNS;
    pthread_mutex_unlock(&lock);
}

void parent_writes_exempt(struct table_set *tables) {
    pthread_mutex_lock(&lock);
    if (watched_until == STILL_RUNS && !tables->failed) {
        watches[latest].exempt = *tables;
        *tables = (struct table_set){0};
    }
    pthread_mutex_unlock(&lock);
    table_set_free(tables);
}

static void count_addition(const struct table_set *tables) {
    for (size_t i = 0; i < (tables->failed ? TABLE_SLOTS : tables->count); i++) {
        latest_addition_of[tables->failed ? i : tables->hashes[i] % TABLE_SLOTS] = additions + 1;
    }
    additions++;
}

void parent_writes_end_watch(void) {
    pthread_mutex_lock(&lock);
    if (watched_until == STILL_RUNS) {
        if (watches[latest].may_add_foreign_key) {
            count_addition(&watches[latest].named);
        }
        const _Atomic int64_t *next_query_id = symbol_address(SYMBOL_GLOBAL_QUERY_ID);
        watches[latest].until = *next_query_id;
        watched_until = watches[latest].until;
    }
    pthread_mutex_unlock(&lock);
}

// A writer locks the children that it knows of. With those locks it has either waited for the DDL, or the DDL will abort it.
static bool locks_children(const struct children *children) {
    bool locks_all = children->count > 0 && children->count <= CHILDREN_MAX;
    for (size_t i = 0; locks_all && i < children->count; i++) {
        locks_all = server_holds_any_table_lock(children->tables[i].database, children->tables[i].name);
    }
    return locks_all;
}

static bool has_missed_key_of(const struct watch *watch, int64_t query_id, uint64_t hash) {
    if (query_id >= watch->until || !(watch->named_bits & bit_of(hash))) {
        return false;
    }
    pthread_mutex_lock(&lock);
    const bool is_watched = table_set_has(&watch->named, hash) && !table_set_has(&watch->exempt, hash);
    const struct children children = watch->children; // a copy, so that the lock is not held across a call into the server
    pthread_mutex_unlock(&lock);
    return is_watched && !locks_children(&children);
}

bool parent_write_may_have_missed_key(struct table_name table) {
    void *thread = watched_until ? server_thread() : NULL;
    uint64_t (*query_id_of)(const void *thread);
    const int64_t query_id = thread && symbol_bind(&query_id_of, SYMBOL_THD_QUERY_ID) ? (int64_t)query_id_of(thread) : INT64_MAX;
    if (query_id >= watched_until) {
        return false;
    }
    const uint64_t hash = table_hash(table);
    bool has_missed = false;
    for (size_t i = 0; !has_missed && i < WATCHES_KEPT; i++) {
        has_missed = has_missed_key_of(&watches[i], query_id, hash);
    }
    return has_missed;
}

bool parent_writes_precede_new_key(struct bytes names, uint64_t *known_additions) {
    const uint64_t known = *known_additions;
    *known_additions = additions;
    for (struct table_name name; known != *known_additions && names_next_table(&names, &name);) {
        if (latest_addition_of[table_hash(name) % TABLE_SLOTS] > known) {
            return true;
        }
    }
    return false;
}
