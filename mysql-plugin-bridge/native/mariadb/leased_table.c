// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

#include "leased_table.h"

#include "base/symbols.h"
#include "query_event.h"
#include "sql/index_hints.h"

#include <stdio.h>

enum { ER_ERROR_DURING_COMMIT = 1180 }; // the one that the server does not replace by its own

static void copy_name(char name[LEASE_NAME_BYTES], wsrep_buf_t part) {
    snprintf(name, LEASE_NAME_BYTES, "%.*s", (int)part.len, part.len ? (const char *)part.ptr : "");
}

static bool refuse(const char *database, const char *table) {
    void (*raise_error)(unsigned error, const char *format, unsigned long flags, ...);
    if (symbol_bind(&raise_error, SYMBOL_MY_PRINTF_ERROR)) {
        raise_error(ER_ERROR_DURING_COMMIT, LEASE_REFUSAL, 0, database, table);
    }
    return false;
}

// A key of a whole database is let through: dropping or altering a database does the same whatever indexes its tables have.
bool leased_table_admits(struct lease *lease, wsrep_conn_id_t connection, const wsrep_key_t *keys, size_t count, struct bytes events) {
    for (size_t i = 0; i < count; i++) {
        if (keys[i].key_parts_num < 2) {
            continue;
        }
        char database[LEASE_NAME_BYTES];
        char table[LEASE_NAME_BYTES];
        copy_name(database, keys[i].key_parts[0]);
        copy_name(table, keys[i].key_parts[1]);
        if (lease_refuses(lease, connection, database, table)) {
            return refuse(database, table);
        }
    }
    // The keys of a view do not name its tables.
    struct lease_terms terms;
    struct query_event event;
    if (lease_guards(lease, connection, &terms) && query_event_read(events, &event) && view_may_hint_index_of(&event.body, terms.table)) {
        return refuse(terms.database, terms.table);
    }
    return true;
}
