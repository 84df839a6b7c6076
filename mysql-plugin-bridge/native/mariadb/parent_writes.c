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
enum { WATCHES_KEPT = 16, CHILDREN_MAX = 4, FILE_NAME_BYTES = 512 };

struct spelled_table {
    char database[NAME_BYTES];
    char name[NAME_BYTES];
};

struct watch {
    int64_t until; // statements from this query id on have begun after the DDL
    struct table_set named;
    struct table_set exempt;
    struct spelled_table children[CHILDREN_MAX];
    size_t child_count; // it may exceed CHILDREN_MAX
};

static pthread_mutex_t lock = PTHREAD_MUTEX_INITIALIZER;
static struct watch watches[WATCHES_KEPT];
static size_t latest;
static _Atomic int64_t watched_until; // of the latest watch. Each changed row reads it without the lock

// The keys of a cascade have InnoDB's spelling, which is that of the files.
static uint64_t hash_in_innodb(const struct spelled_table *table) {
    unsigned (*encode)(const char *from, char *to, size_t size);
    symbol_bind(&encode, SYMBOL_TABLENAME_TO_FILENAME);
    char database[FILE_NAME_BYTES];
    char name[FILE_NAME_BYTES];
    return table_hash((struct table_name){{(const uint8_t *)database, encode(table->database, database, sizeof database)},
                                          {(const uint8_t *)name, encode(table->name, name, sizeof name)}});
}

void parent_writes_watch(const struct ddl_statement *statement, struct bytes names) {
    if (!statement->alters_table || !server_thread() || protection_is_off(PROTECTION_PARENT_WRITES)) {
        return;
    }
    struct watch watch = {.until = STILL_RUNS};
    table_set_add_names(&watch.named, names);
    if (watch.named.count <= 1 && !watch.named.failed) { // the table has no parent
        table_set_free(&watch.named);
        return;
    }
    for (struct table_name name; names_next_table(&names, &name);) {
        struct spelled_table table;
        snprintf(table.database, sizeof table.database, "%.*s", (int)name.database.length, (const char *)name.database.at);
        snprintf(table.name, sizeof table.name, "%.*s", (int)name.table.length, (const char *)name.table.at);
        table_set_add(&watch.named, hash_in_innodb(&table));
        if (ddl_statement_may_change(statement, table.name)) {
            watch.children[watch.child_count++ % CHILDREN_MAX] = table;
        }
    }
    pthread_mutex_lock(&lock);
    latest = (latest + 1) % WATCHES_KEPT;
    table_set_free(&watches[latest].named);
    table_set_free(&watches[latest].exempt);
    watches[latest] = watch;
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

void parent_writes_end_watch(void) {
    pthread_mutex_lock(&lock);
    if (watched_until == STILL_RUNS) {
        const _Atomic int64_t *next_query_id = symbol_address(SYMBOL_GLOBAL_QUERY_ID);
        watches[latest].until = *next_query_id;
        watched_until = watches[latest].until;
    }
    pthread_mutex_unlock(&lock);
}

// A writer locks the children that it knows of. With those locks it has either waited for the DDL, or the DDL will abort it.
static bool locks_children(const struct watch *watch) {
    bool locks_all = watch->child_count > 0 && watch->child_count <= CHILDREN_MAX;
    for (size_t i = 0; locks_all && i < watch->child_count; i++) {
        locks_all = server_holds_any_table_lock(watch->children[i].database, watch->children[i].name);
    }
    return locks_all;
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
    pthread_mutex_lock(&lock);
    for (const struct watch *watch = watches; !has_missed && watch < watches + WATCHES_KEPT; watch++) {
        has_missed = query_id < watch->until && table_set_has(&watch->named, hash) && !table_set_has(&watch->exempt, hash) &&
                     !locks_children(watch);
    }
    pthread_mutex_unlock(&lock);
    return has_missed;
}
