// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

// The server kills a worker once if an earlier transaction needs its lock, but a node clears kills after each event. Only the wait that
// precedes replication notices a cleared kill. So a worker passes that wait before each event in which it could enter another one.
#include "replica_events.h"

#include "base/protections.h"
#include "parallel_replica.h"
#include "vtable.h"

#include <pthread.h>

enum { EVENT_WORDS = 512 };

typedef int (*apply_event)(void *event, void *group);

static struct {
    void *(*session)(void);
    char (*is_replica)(const void *session);
    bool (*has_temporary_tables)(void *session); // those of a replica belong to its channel
    void (*begin_statement)(void *session, bool clears_error);
    bool (*is_commit)(void *query_event);
    apply_event apply_xid, apply_query, apply_load;
} server;

// The server waits for earlier transactions when it commits, also without a write set, and when it opens a temporary table.
static int apply_in_order(apply_event apply, void *event, void *group, bool is_commit) {
    void *session = server.session();
    if (server.is_replica(session) && (is_commit || server.has_temporary_tables(session))) {
        server.begin_statement(session, true); // an error must not follow the last statement's OK
        if (!parallel_replica_await_prior_commits()) {
            return 1;
        }
    }
    return apply(event, group);
}

static int apply_xid(void *event, void *group) { return apply_in_order(server.apply_xid, event, group, true); }

static int apply_query(void *event, void *group) { return apply_in_order(server.apply_query, event, group, server.is_commit(event)); }

static int apply_load(void *event, void *group) { return apply_in_order(server.apply_load, event, group, false); }

static bool would_commit(const char *query) {
    const char *event[EVENT_WORDS]; // a stand-in, in which any word may be the event's text
    for (size_t i = 0; i < EVENT_WORDS; i++) {
        event[i] = query;
    }
    return server.is_commit(event);
}

// The function is inline, so a server need not export it. It is the last but one in the table of its class.
static bool find_is_commit(void) {
    bool (*const *methods)(void *query_event) = symbol_address(SYMBOL_QUERY_EVENT_VTABLE);
    const size_t count = symbol_size(SYMBOL_QUERY_EVENT_VTABLE) / sizeof *methods;
    server.is_commit = count > 2 ? methods[count - 2] : NULL;
    return server.is_commit && would_commit("COMMIT") && !would_commit("ROLLBACK");
}

static bool find_symbols(void) {
    return symbol_bind(&server.session, SYMBOL_CURRENT_THD) && symbol_bind(&server.is_replica, SYMBOL_THD_IS_SLAVE) &&
           symbol_bind(&server.has_temporary_tables, SYMBOL_CHANNEL_HAS_TEMPORARY_TABLES) &&
           symbol_bind(&server.begin_statement, SYMBOL_THD_RESET_FOR_NEXT_COMMAND) &&
           find_is_commit() && symbol_bind(&server.apply_xid, SYMBOL_XID_EVENT_APPLY) &&
           symbol_bind(&server.apply_query, SYMBOL_QUERY_EVENT_APPLY) && symbol_bind(&server.apply_load, SYMBOL_LOAD_EVENT_APPLY);
}

static void stand_in(void) {
    if (server_is_mariadb() && !(find_symbols() && vtable_replace(SYMBOL_XID_EVENT_VTABLE, SYMBOL_XID_EVENT_APPLY, (void *)apply_xid) &&
                                 vtable_replace(SYMBOL_QUERY_EVENT_VTABLE, SYMBOL_QUERY_EVENT_APPLY, (void *)apply_query) &&
                                 vtable_replace(SYMBOL_LOAD_EVENT_VTABLE, SYMBOL_LOAD_EVENT_APPLY, (void *)apply_load))) {
        protection_turn_off(PROTECTION_PARALLEL_REPLICA);
    }
}

void replica_events_init(void) {
    static pthread_once_t once = PTHREAD_ONCE_INIT;
    pthread_once(&once, stand_in);
}
