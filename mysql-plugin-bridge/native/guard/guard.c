// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

#include "guard.h"

#include "audit.h"
#include "base/protections.h"
#include "completion.h"
#include "local_tables.h"
#include "server.h"
#include "statement_rules.h"
#include "strict.h"
#include "table_facts.h"

static struct guard_host host;
static _Atomic bool is_on;

void guard_start(struct guard_host of_provider) {
    if (!mariadb_find()) {
        protection_turn_off(PROTECTION_WRITE_GUARD);
        return;
    }
    host = of_provider;
    is_on = true;
    audit_install();
    audit_serve(&host);
}

void guard_stop(const struct provider *p) {
    if (is_on && host.provider == p) {
        is_on = false;
        audit_serve(NULL);
    }
}

static void *guarded_session(void) { return is_on ? mariadb.session() : NULL; }

bool guard_admits_statement(struct bytes events, const wsrep_key_t *keys, size_t key_count, struct text *completed) {
    void *session = guarded_session();
    struct query_event event;
    if (!session || !query_event_read(events, &event)) {
        return true;
    }
    if (!statement_rules_admit(&(struct proposal){host.provider, session, &event, keys, key_count, host.catch_up})) {
        return false;
    }
    if (!completion_add(session, &event, completed)) {
        strict_refuse("the server has no memory left for the statement");
        return false;
    }
    return true;
}

bool guard_begin_applied_statement(struct bytes events, struct text *adapted) {
    void *session = guarded_session();
    struct query_event event;
    if (!session || !query_event_read(events, &event)) {
        return false;
    }
    completion_remove_filter(&event);
    return completion_reduce(session, &event, adapted);
}

void guard_end_applied_statement(void) { table_facts_end_change(); }

bool guard_runs_statement(void) {
    const void *session = guarded_session();
    return session && mariadb.is_isolated(session);
}

// An applier closes its tables for a statement, such as SAVEPOINT, and opens them again only for a new table map.
static bool has_rows_without_table(struct bytes events) {
    bool has_table = false;
    for (struct bytes event; binlog_next(&events, &event);) {
        if (binlog_is_rows_v1(event) && !has_table) {
            return true;
        }
        has_table = binlog_type(event) == BINLOG_TABLE_MAP || (has_table && binlog_type(event) != BINLOG_QUERY);
    }
    return false;
}

bool guard_admits_rows(struct bytes events, bool is_commit) {
    static const char reason[] = "the other nodes could not apply the rows of this transaction. Use no savepoint in a trigger or function "
                                 "together with wsrep_trx_fragment_size";
    if (!is_on || !has_rows_without_table(events)) {
        return true;
    }
    if (is_commit) {
        strict_refuse(reason);
    } else { // the server sends a fragment under a session of its own, whose errors reach no client
        provider_log(host.provider, WSREP_LOG_WARN, "A fragment is refused: %s", reason);
    }
    return false;
}

bool guard_inserts_in_bulk(void) {
    const void *session = guarded_session();
    return session && mariadb.options(session, OPTIONS_WITHOUT_KEY_CHECKS) == OPTIONS_WITHOUT_KEY_CHECKS &&
           !mariadb_runs(session, "create_table commit ");
}

uint64_t guard_next_query_id(void) { return is_on ? *mariadb.next_query_id : 0; }

void guard_describe(struct provider *p, struct text *out) {
    if (is_on) {
        local_tables_describe(p, out);
    }
}
