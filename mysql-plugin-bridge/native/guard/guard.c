// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

#include "guard.h"

#include "applier_settings.h"
#include "audit.h"
#include "base/protections.h"
#include "client_statement.h"
#include "commit_rules.h"
#include "common_globals.h"
#include "completion.h"
#include "created_table.h"
#include "definers.h"
#include "empty_table.h"
#include "equal_values.h"
#include "global_settings.h"
#include "local_rows.h"
#include "new_engine.h"
#include "node_facts.h"
#include "own_statement.h"
#include "premises.h"
#include "printed_table.h"
#include "proxy_grants.h"
#include "routine_grants.h"
#include "row_time_zone.h"
#include "rows_elsewhere.h"
#include "scheduled_events.h"
#include "sent_text.h"
#include "server.h"
#include "statement_rules.h"
#include "strict.h"
#include "table_facts.h"
#include "write_rules.h"
#include "write_set/mixed.h"
#include "write_set/write_set.h"

static struct guard_host host;
static _Atomic bool is_on;

void guard_start(struct guard_host of_provider) {
    const bool is_wanted = options_bool(of_provider.provider->options.for_sidecar, "carillon.guard", true);
    if (!is_wanted) {
        protection_waive(PROTECTION_GUARD);
    }
    if (!is_wanted || !mariadb_find()) {
        protection_turn_off(PROTECTION_WRITE_GUARD);
        return;
    }
    host = of_provider;
    is_on = true;
    audit_install();
    audit_serve(&host);
    new_engine_serve(host.provider);
    equal_values_install();
}

void guard_stop(const struct provider *p) {
    if (is_on && host.provider == p) {
        is_on = false;
        audit_serve(NULL);
        new_engine_serve(NULL);
        rows_elsewhere_stop();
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
    applier_settings_add_notes(session, &notes);
    admits = admits && scheduled_events_admit(session, &notes);
    struct text corrected = {0};
    const char *reason = admits ? sent_text_correct(session, &event, &corrected) : NULL;
    if (reason) {
        strict_refuse(reason);
        admits = false;
    }
    if (admits && !completion_add(session, &event, &corrected, &notes, completed)) {
        strict_refuse("the server cannot tell the session's variables, or has no memory left for the statement. Retry it");
        admits = false;
    }
    text_free(&corrected);
    text_free(&notes);
    return admits;
}

bool guard_withdraws_statement(struct bytes events) {
    void *session = guarded_session();
    struct query_event event;
    if (!session || !query_event_read(events, &event)) {
        return false;
    }
    if (!empty_table_has_got_rows(&event)) {
        equal_values_prepare(host.provider, &event);
        equal_values_begin(&event);
        return false;
    }
    if (!mariadb.is_applier(session)) {
        strict_refuse("this statement is safe only on an empty table, and another client has just inserted rows. Repeat it to learn the "
                      "way round");
    }
    return true;
}

bool guard_finds_statement_outdated(struct bytes events) {
    struct query_event event;
    return guarded_session() && query_event_read(events, &event) && premises_are_broken(&event);
}

void guard_begin_own_statement(void) {
    void *session = guarded_session();
    if (session) {
        own_statement_begin(session);
    }
}

void guard_end_own_statement(void) {
    void *session = guarded_session();
    if (session) {
        equal_values_end();
        own_statement_end(session);
    }
}

void guard_begin_replay(struct bytes events) {
    void *session = guarded_session();
    if (session && mariadb.is_applier(session)) {
        applier_settings_follow_rows(events);
        applier_settings_correct(session);
    }
}

static bool begin_applied_statement(void *session, struct bytes events, struct text *adapted) {
    struct query_event event;
    if (!query_event_read(events, &event)) {
        return false;
    }
    completion_remove_filter(&event);
    global_settings_adopt(&event);
    applier_settings_take_notes(session, &event);
    equal_values_begin(&event); // anew for each try
    routine_grants_prepare(&event);
    proxy_grants_allow(session, &event);
    scheduled_events_begin_applying(session, &event);
    return completion_reduce(session, &event, adapted);
}

bool guard_begin_applying(struct bytes events, uint32_t flags, bool is_repeated, struct text *adapted) {
    void *session = guarded_session();
    if (!session) {
        return false;
    }
    applier_settings_follow_rows(events);
    applier_settings_correct(session);
    if (flags & WSREP_FLAG_ISOLATION) {
        return begin_applied_statement(session, events, adapted);
    }
    struct query_event definition;
    if (!printed_table_read(events, &definition)) {
        return false;
    }
    completion_remove_filter(&definition);
    applier_settings_take_no_defaults(session);
    return printed_table_add_adapted(events, is_repeated, adapted); // the table outlasts the rollback of its rows
}

void guard_end_applying(uint32_t flags) {
    scheduled_events_end_applying();
    applier_settings_restore();
    if (flags & WSREP_FLAG_ISOLATION) {
        equal_values_end();
        proxy_grants_end();
        routine_grants_give(host.provider);
        global_settings_restore();
        table_facts_end_change();
    }
}

bool guard_runs_statement(void) {
    const void *session = guarded_session();
    return session && mariadb.is_isolated(session);
}

void guard_note_row(struct row_time_zone *zone) {
    void *session = guarded_session();
    if (session) {
        row_time_zone_note(session, zone);
    }
}

void guard_add_first_events(const struct write_set *ws, struct row_time_zone *zone, struct text *events) {
    void *session = guarded_session();
    if (session && !host.provider->mixed->is_on) { // the plugin for MySQL would pass over the zone
        row_time_zone_add_event(session, zone, (struct bytes){ws->names.at, ws->names.length}, events);
    }
}

void guard_cut_local_rows(struct write_set *ws) {
    if (is_on && writes_to_local_tables > 0) {
        spill_shorten(&ws->data, local_rows_cut(ws->data.at, ws->data.length));
    }
}

bool guard_admits_rows(const struct write_set *ws, const struct row_time_zone *zone, uint32_t flags) {
    return !is_on || commit_rules_admit(host.provider, mariadb.session(), ws, zone, flags);
}

int64_t guard_lacks_gap_locks_since(void) {
    const void *session = guarded_session();
    return session && mariadb.isolation(session) <= ISOLATION_READ_COMMITTED ? (int64_t)mariadb.query_id(session) : INT64_MAX;
}

bool guard_protects_unchecked_rows(void) { return is_on && host.provider->options.strictness != STRICTNESS_OFF; }

bool guard_runs_replica(void) {
    const void *session = guarded_session();
    return session && mariadb.is_replica(session);
}

bool guard_may_run_client_text(void) {
    void *session = guarded_session();
    return !session || !audit_hears_statements() || client_statement_is_in_request(session);
}

bool guard_completes_created_table(void) {
    return audit_hears_statements() && created_table_is_being_filled() && !guard_runs_replica();
}

bool guard_has_locked_tables(void) {
    const void *session = guarded_session();
    return session && mariadb.options(session, OPTION_TABLE_LOCK);
}

bool guard_inserts_in_bulk(void) {
    const void *session = guarded_session();
    return session && mariadb.options(session, OPTIONS_WITHOUT_KEY_CHECKS) == OPTIONS_WITHOUT_KEY_CHECKS &&
           !mariadb_runs(session, "create_table commit ");
}

uint64_t guard_next_query_id(void) { return is_on ? *mariadb.next_query_id : 0; }

void guard_add_facts(struct text *facts) {
    if (is_on) {
        common_globals_add_facts(facts);
        rows_elsewhere_add_facts(facts);
        text_format(facts, " reserves_values=%d", !protection_is_off(PROTECTION_SEQUENCES));
        equal_values_add_facts(facts);
        node_facts_add_level(facts);
    }
}

void guard_hear_facts(const char *lines, size_t length) { node_facts_hear(lines, length); }
