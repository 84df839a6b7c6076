// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

#include "rivals.h"

#include "base/park.h"
#include "base/provider.h"
#include "mariadb/parent_writes.h"
#include "mariadb/server_locks.h"
#include "order/event.h"
#include "order/trx.h"

#define PATIENCE SECOND
#define LOOK_PERIOD MS

struct rival {
    uint64_t connection;
    uint64_t transaction;
};

struct search {
    uint64_t tables;
    struct text rivals;
};

// It has the tables of the latest write set that was tried again. The first key of one of them empties it.
static _Atomic uint64_t watched_tables;

// Tables share these bits, which at worst costs a further client its transaction.
static uint64_t bit_of(uint64_t hash) { return UINT64_C(1) << (hash % 64); }

// InnoDB adds the key of a row before a cascade changes that row. So either the applier's search finds the bit, or its watch ends here.
void rivals_note_keys(struct trx *trx, size_t known_names) {
    if (known_names == 0) {
        const void *thread = has_plugin() ? NULL : server_thread();
        trx->client = thread ? server_connection(thread) : 0;
    }
    if (trx->ws.names.length > known_names) {
        struct bytes added = {trx->ws.names.at + known_names, trx->ws.names.length - known_names};
        for (struct table_name name; names_next_table(&added, &name);) {
            trx->table_bits |= bit_of(table_hash(name));
        }
    }
    if (watched_tables & trx->table_bits) {
        watched_tables = 0;
    }
}

void rivals_note_write(void) {
    if (watched_tables) {
        watched_tables = 0;
    }
}

// A write set that is applied alone may cascade to tables that none of its events names.
static uint64_t tables_of(const struct event *event) {
    uint64_t tables = 0;
    struct bytes events = {event->data, event->data_length};
    struct table_map map;
    for (struct bytes next; binlog_next(&events, &next);) {
        if (binlog_type(next) == BINLOG_TABLE_MAP && binlog_read_table_map(next, &map)) {
            const struct table_name name = table_name_of(map.database, map.name);
            tables |= bit_of(table_hash(name)) | bit_of(table_hash_in_innodb(name));
        }
    }
    return tables && !(event->flags & WSREP_FLAG_PA_UNSAFE) ? tables : UINT64_MAX;
}

// A transaction that has passed certification has no key in common with the write set.
static void add_rival(struct trx *trx, void *context) {
    struct search *search = context;
    const bool has_passed = trx->seqno >= 0 && !trx->refused;
    if (!has_passed && trx->table_bits & search->tables) {
        text_add(&search->rivals, &(struct rival){trx->client, trx->id}, sizeof(struct rival));
    }
}

// The provider keeps the transaction of an idle client after its rollback, so only the server can tell.
static bool is_open(struct rival rival) { return server_has_open_transaction(rival.connection, rival.transaction); }

enum rivals rivals_abort(struct provider *p, const struct event *event) {
    struct search search = {.tables = has_plugin() ? UINT64_MAX : tables_of(event)};
    watched_tables = search.tables;
    void *thread = has_plugin() ? NULL : server_thread();
    if (!thread) {
        return RIVALS_NONE;
    }
    trx_each(p, add_rival, &search);
    const struct rival *rivals = (const struct rival *)search.rivals.at;
    const size_t count = search.rivals.length / sizeof *rivals;
    bool has_aborted = false;
    for (size_t i = 0; i < count; i++) {
        if (is_open(rivals[i])) {
            server_abort_transaction(thread, rivals[i].connection);
            has_aborted = true;
        }
    }
    size_t ended = 0;
    _Atomic uint32_t nobody_wakes = 0;
    for (const int64_t deadline = now_ns() + PATIENCE; ended < count && now_ns() < deadline;) {
        if (is_open(rivals[ended])) {
            park(&nobody_wakes, 0, now_ns() + LOOK_PERIOD);
        } else {
            ended++;
        }
    }
    const bool lingers = ended < count || search.rivals.failed;
    text_free(&search.rivals);
    return lingers ? RIVALS_LINGER : has_aborted ? RIVALS_ROLLED_BACK : RIVALS_NONE;
}

bool rivals_have_written(void) { return watched_tables == 0; }
