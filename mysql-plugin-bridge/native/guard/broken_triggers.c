// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

#include "broken_triggers.h"

#include "server.h"

enum { ER_PARSE_ERROR = 1064, ER_TRG_CORRUPTED_FILE = 1602 };

static _Thread_local bool has_lock;

void broken_triggers_note_lock(void) { has_lock = true; }

// A mistake in the statement's own text shows before any lock.
void broken_triggers_end_statement(int error) {
    if ((error == ER_PARSE_ERROR && has_lock) || error == ER_TRG_CORRUPTED_FILE) {
        mariadb.close_unused_tables();
    }
    has_lock = false;
}

void broken_triggers_begin_ddl(const struct statement *statement) {
    if (statement_has(statement, "TRIGGER ")) {
        mariadb.close_unused_tables();
    }
}
