// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

#include "event_runs.h"

#include "base/scheduler_role.h"
#include "digest/server_reader.h"
#include "mysql/server/sql.h"
#include "node.h"
#include "wsrep/event_scheduler.h"

struct job {
    client_work *work;
    void *context;
};

static _Thread_local bool has_looked;

static void run(struct sql *sql, void *context) {
    const struct job *job = context;
    if (sql_become_client(sql)) {
        job->work(&(struct server_reader){.select = sql_read, .session = sql}, job->context);
    }
}

bool event_runs_run_as_client(client_work *work, void *context) {
    struct job job = {work, context};
    struct sql_thread thread = {0};
    const bool has_started = sql_thread_start(&thread, run, &job);
    sql_thread_join(&thread);
    return has_started && thread.sql.has_been_client;
}

void event_runs_note_command(void) { has_looked = true; }

// Each run has a thread of its own, whose first statement is already one within a stored program.
bool event_runs_allow_statement(THD *thread, bool is_nested) {
    if (!has_looked && is_nested && !server.is_replica_thread(thread) && node_provider()) {
        event_scheduler_judge_run(node_provider());
    }
    has_looked = true;
    if (scheduler_run_is_refused) {
        server_raise(ER_ERROR_DURING_COMMIT, SCHEDULER_REFUSAL);
    }
    return !scheduler_run_is_refused;
}
