// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

#include "scheduled_events.h"

#include "absent_client.h"
#include "applier_settings.h"
#include "base/scheduler_role.h"
#include "base/symbols.h"
#include "completion.h"
#include "own_kill.h"
#include "server.h"
#include "strict.h"

#include <string.h>
#include <unistd.h>

#define NOTE "event_status"

// The server changes the status in an applier that has wsrep_on, and in any thread of a replica's kind, as appliers are.
static _Thread_local struct {
    void *session; // NULL: the thread is what it was
    int kind;
} disguised;

static bool *wsrep_on(void *session) { return mariadb.session_value(mariadb_variable("wsrep_on"), session, NULL); }

// The events of a replica's source stay off on all nodes.
bool scheduled_events_admit(void *session, struct text *notes) {
    if (scheduler_run_is_refused) {
        strict_refuse(SCHEDULER_REFUSAL);
    } else if (scheduler_role.is_shared && mariadb_runs(session, "create_event alter_event ") && !mariadb.is_replica(session)) {
        text_format(notes, " " NOTE "=shared");
    }
    return !scheduler_run_is_refused;
}

// Without wsrep_on the server takes no character sets from the statement's event.
void scheduled_events_begin_applying(void *session, const struct query_event *found) {
    int *kind = completion_find_note(found, NOTE) ? absent_client_kind(session) : NULL;
    if (kind) {
        applier_settings_take_charsets(session, &found->query);
        disguised.session = session;
        disguised.kind = *kind;
        *kind = EVENT_WORKER;
        *wsrep_on(session) = false;
    }
}

void scheduled_events_end_applying(void) {
    if (disguised.session) {
        *wsrep_on(disguised.session) = true;
        *absent_client_kind(disguised.session) = disguised.kind;
        disguised.session = NULL;
    }
}

// While it starts, the server disables each event that has another server's id, as after a snapshot. Its session ends after that.
static bool loads_events(void) {
    void *const *queue = symbol_address(SYMBOL_EVENTS_QUEUE);
    const unsigned long *has_loaded = symbol_address(SYMBOL_EVENTS_INITED);
    return queue && has_loaded && *queue && !*has_loaded && gettid() == getpid();
}

void scheduled_events_note_lock(void *session, const char *database, const char *table) {
    static _Atomic bool has_started;
    if (disguised.session && table && strcmp(database, "mysql") == 0 && strcmp(table, "event") == 0) {
        scheduled_events_end_applying();
    } else if (!has_started && scheduler_role.is_shared && loads_events()) {
        *wsrep_on(session) = false;
        has_started = true;
    }
}

// Each run has a thread of its own.
bool scheduled_events_allow_statement(const struct guard_host *host, void *session) {
    static _Thread_local bool has_looked;
    const int *kind = has_looked ? NULL : absent_client_kind(session);
    if (kind && *kind == EVENT_WORKER) {
        host->judge_event(host->provider);
    }
    has_looked = true;
    if (scheduler_run_is_refused) {
        own_kill(session, KILL_QUERY, ER_ERROR_DURING_COMMIT, SCHEDULER_REFUSAL);
    }
    return !scheduler_run_is_refused;
}
