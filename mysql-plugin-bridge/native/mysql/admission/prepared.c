// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

#include "prepared.h"

#include "mysql/server/settings.h"
#include "mysql/statements/table_ddl.h"
#include "strict.h"

#include <pthread.h>

#define XXH_INLINE_ALL
#include <xxhash.h>

enum { REMEMBERED_MAX = 4096 };

// Hashes of session and text of the latest kept statements that have run with an unnamed check.
static pthread_mutex_t lock = PTHREAD_MUTEX_INITIALIZER;
static uint64_t have_run[REMEMBERED_MAX];
static _Atomic size_t run_count;

// Tells whether the statement had run before.
static bool mark(uint64_t thread_id, struct server_text text, bool has_run) {
    const uint64_t hash = XXH3_64bits_withSeed(text.at, text.length, thread_id);
    bool had_run = false;
    pthread_mutex_lock(&lock);
    for (size_t i = 0; i < run_count && i < REMEMBERED_MAX; i++) {
        if (have_run[i] == hash) {
            had_run = true;
            have_run[i] = has_run ? hash : 0;
        }
    }
    if (has_run && !had_run) {
        have_run[run_count++ % REMEMBERED_MAX] = hash;
    }
    pthread_mutex_unlock(&lock);
    return had_run;
}

void prepared_command_begins(THD *thread, const struct audit_command *command) {
    *session_value(thread, SESSION_PREPARES_AS) = command->command == COMMAND_PREPARE ? command->thread_id : 0;
    *session_value(thread, SESSION_RUNS_PREPARED) = command->command == COMMAND_EXECUTE;
}

void prepared_follow(THD *thread, const struct audit_query *query, enum statement_kind kind) {
    const bool begins = query->subclass & AUDIT_QUERY_START;
    if (kind == STATEMENT_PREPARE) {
        *session_value(thread, SESSION_PREPARES_AS) = begins ? query->thread_id : 0;
    } else if (kind == STATEMENT_CONTAINER) {
        *session_value(thread, SESSION_RUNS_PREPARED) = begins;
    }
}

bool prepared_parse_begins(THD *thread, struct server_text text) {
    const uint64_t thread_id = *session_value(thread, SESSION_PREPARES_AS);
    if (thread_id && run_count > 0) {
        mark(thread_id, text, false);
    }
    return thread_id != 0;
}

// The server keeps the name that it has generated for a check in memory that it frees after the first run. The second run fails, or
// gives the check whatever is there by then, while the other nodes generate a proper name.
bool prepared_allows(THD *thread, const struct audit_query *query, const struct statement *statement) {
    const bool is_kept = query->subclass != AUDIT_OUTERMOST_START || *session_value(thread, SESSION_RUNS_PREPARED);
    return !is_kept || !table_ddl_read(statement).has_unnamed_check ||
           !mark(query->thread_id, (struct server_text){query->text, query->length}, true) ||
           strict_allows("When a procedure or a prepared statement runs this DDL again, MySQL gives its check a random name, which the "
                         "other nodes would not have. Name the check: CONSTRAINT name CHECK (...)");
}
