// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

#include "guard.h"

#include "applier_settings.h"
#include "audit.h"
#include "base/protections.h"
#include "completion.h"
#include "definers.h"
#include "empty_table.h"
#include "global_settings.h"
#include "local_tables.h"
#include "routine_grants.h"
#include "server.h"
#include "statement_rules.h"
#include "statement_timer.h"
#include "strict.h"
#include "table_facts.h"
#include "write_set/tables.h"
#include "write_set/write_set.h"

#include <stdio.h>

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
    struct text notes = {0};
    bool admits = statement_rules_admit(&(struct proposal){host.provider, session, &event, keys, key_count, host.catch_up, &notes});
    global_settings_add_notes(session, definers_function_needs_trust(session, &event.body), &notes);
    if (admits && !completion_add(session, &event, &notes, completed)) {
        strict_refuse("the server has no memory left for the statement");
        admits = false;
    }
    text_free(&notes);
    return admits;
}

bool guard_withdraws_statement(struct bytes events) {
    void *session = guarded_session();
    struct query_event event;
    if (!session || !query_event_read(events, &event) || !empty_table_has_got_rows(&event)) {
        return false;
    }
    if (!mariadb.is_applier(session)) {
        strict_refuse("this statement is safe only on an empty table, and another client has just inserted rows. Repeat it to learn the "
                      "way round");
    }
    return true;
}

void guard_begin_own_statement(void) {
    void *session = guarded_session();
    if (session) {
        statement_timer_stop(session);
        mariadb.forget_kill(session);
    }
}

void guard_begin_applying(void) {
    void *session = guarded_session();
    if (session) {
        applier_settings_correct(session);
    }
}

bool guard_begin_applied_statement(struct bytes events, struct text *adapted) {
    void *session = guarded_session();
    struct query_event event;
    if (!session || !query_event_read(events, &event)) {
        return false;
    }
    completion_remove_filter(&event);
    global_settings_adopt(&event);
    routine_grants_prepare(&event);
    return completion_reduce(session, &event, adapted);
}

void guard_end_applied_statement(void) {
    routine_grants_give(host.provider);
    global_settings_restore();
    table_facts_end_change();
}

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

// The rule for DDL keeps such a foreign key from being made, but a table may be older than the guard. A write set has no rows of a cascade.
// InnoDB adds a key of the child, and forbids parallel applying.
static bool cascades_into_versions(const struct write_set *ws, uint32_t flags) {
    struct bytes names = {ws->names.at, flags & WSREP_FLAG_PA_UNSAFE ? ws->names.length : 0};
    for (struct table_name table; names_next_table(&names, &table);) {
        char database[NAME_BYTES];
        char name[NAME_BYTES];
        snprintf(database, sizeof database, "%.*s", (int)table.database.length, (const char *)table.database.at);
        snprintf(name, sizeof name, "%.*s", (int)table.table.length, (const char *)table.table.at);
        const struct object_name child = {database, name};
        if (*name && table_facts_is_versioned(child) && catalog_ask(child, HAS_CASCADE) == 1) {
            return true;
        }
    }
    return false;
}

static bool refuse_rows(const char *reason, uint32_t flags) {
    if (flags & WSREP_FLAG_TRX_END) {
        strict_refuse(reason);
    } else { // the server sends a fragment under a session of its own, whose errors reach no client
        provider_log(host.provider, WSREP_LOG_WARN, "A fragment is refused: %s", reason);
    }
    return false;
}

bool guard_admits_rows(const struct write_set *ws, uint32_t flags) {
    if (!is_on) {
        return true;
    }
    if (has_rows_without_table((struct bytes){ws->data.at, ws->data.length})) {
        return refuse_rows("the other nodes could not apply the rows of this transaction. Use no savepoint in a trigger or function "
                           "together with wsrep_trx_fragment_size", flags);
    }
    if (host.provider->options.strictness == STRICTNESS_ENFORCING && cascades_into_versions(ws, flags)) {
        return refuse_rows("a foreign key has cascaded into a system-versioned table, and each node would give other times to the "
                           "versions. Change the child's rows first, or use RESTRICT", flags);
    }
    return true;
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
