// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

#include "refused_ends.h"

#include "own_kill.h"
#include "server.h"

enum { ER_UNKNOWN_COM_ERROR = 1047 };

static _Thread_local bool has_refused_rollback, has_refused_unlock;

// A stored program may handle the error, so the end of the client's statement need not show it.
void refused_ends_note_error(void *session, int error) {
    if (error == ER_UNKNOWN_COM_ERROR) {
        has_refused_rollback |= mariadb_runs(session, "commit rollback rollback_to_savepoint ");
        has_refused_unlock |= mariadb_runs(session, "unlock_tables ") && mariadb.options(session, OPTION_TABLE_LOCK);
    }
}

void refused_ends_finish(void *session) {
    if (has_refused_unlock) {
        own_kill(session, KILL_CONNECTION, 0, NULL);
    } else if (has_refused_rollback && mariadb.options(session, OPTIONS_OF_TRANSACTION)) {
        mariadb.abort_transaction(session); // the client's next statement gets error 1213, as after a conflict
    }
    has_refused_rollback = has_refused_unlock = false;
}
