// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

#include "sessions.h"

#include "fresh_reads.h"
#include "named_locks.h"
#include "row_hooks.h"
#include "sql/statement.h"

#include <string.h>

bool session_statement_begins(void *session, const struct statement *statement) {
    const bool may_be_rollback = statement->length > 0 && !strchr("SUIDCBsuidcb", *statement->text);
    if (may_be_rollback && statement_begins_with(statement, "ROLLBACK ")) {
        row_hooks_note_undo(session);
    }
    return fresh_statement_begins(session, statement);
}

void session_statement_ends(void *session, bool has_failed) {
    fresh_statement_ends();
    if (has_failed) {
        row_hooks_note_undo(session);
    }
}

void session_was_reset(void *session) {
    if (client_server) {
        named_locks_release_all(session);
    }
}

void session_disconnects(void *session) {
    struct client *client = client_server ? client_find(session) : NULL;
    if (client) {
        named_locks_release_all(session);
        client_forget(client);
    }
}

// Events and replica threads have no connection whose end would be announced.
void session_is_released(void *session) {
    const struct client *client = client_server ? client_find(session) : NULL;
    if (client && !client->has_logged_in) {
        session_disconnects(session);
    }
}
