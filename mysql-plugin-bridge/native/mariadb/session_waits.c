// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

#include "session_waits.h"

#include "base/text.h"
#include "base/wait_chain.h"
#include "innodb_locks.h"
#include "local_query.h"
#include "server_locks.h"

#include <stdio.h>

// The first two characters are flags.
#define STATE                                                                                                                              \
    "SELECT CONCAT(user = 'system user', EXISTS (SELECT 1 FROM information_schema.innodb_trx WHERE trx_mysql_thread_id = id AND "          \
    "trx_state = 'ROLLING BACK'), IFNULL(state, '')) FROM information_schema.processlist WHERE id = %llu"

// Another query may be what hangs, and the lock watch must not wait behind it.
static bool reserve_query(void) { return local_query_is_possible() && local_query_try_to_reserve(); }

static void add_state(struct chain_link *link) {
    char query[sizeof STATE + 20];
    snprintf(query, sizeof query, STATE, (unsigned long long)link->connection);
    struct text answer = {0};
    if (local_query(query, &answer) && !answer.failed && answer.length >= 2) {
        if (answer.at[0] == '1') { // an applier that runs DDL does not count as one for the server
            link->role = link->is_ordered ? SESSION_OF_APPLIER : SESSION_OF_SERVER;
            link->is_idle = false;
        }
        link->rolls_back = answer.at[1] == '1';
        snprintf(link->state, sizeof link->state, "%s", answer.at + 2);
    }
    text_free(&answer);
}

static bool describe(void *context, struct chain_link *link) {
    (void)context;
    struct lock_holder session;
    if (!server_describe(link->connection, &session)) {
        return false;
    }
    link->role = session.is_applier ? SESSION_OF_APPLIER : SESSION_OF_CLIENT;
    link->is_idle = session.idle && !session.is_applier;
    link->is_ordered = session.is_ordered;
    chain_link_set_statement(link, session.statement);
    if (reserve_query()) {
        add_state(link);
        local_query_release();
    }
    return true;
}

static int blockers(void *context, uint64_t connection, uint64_t *found, int max) {
    (void)context;
    struct lock_holder holders[LOCK_HOLDERS_MAX];
    int count = server_lock_holders_of(connection, holders, max < LOCK_HOLDERS_MAX ? max : LOCK_HOLDERS_MAX);
    for (int i = 0; i < count; i++) {
        found[i] = holders[i].connection;
    }
    if (count == 0 && reserve_query()) {
        count = innodb_lock_holders(connection, found, max);
        local_query_release();
    }
    return count;
}

static bool end(void *context, uint64_t connection) {
    (void)context;
    return server_end_client(connection);
}

void session_waits_answer(struct provider *p) {
    static const struct wait_source source = {describe, blockers, end, NULL};
    wait_inquiry_answer(p, &source, NULL);
}
