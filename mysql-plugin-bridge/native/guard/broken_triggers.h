// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

// The server parses a table's triggers when it opens the table. If the session is killed or aborted just then, the table goes into the
// server's cache with a trigger that seems broken, and fails the writes of every session that gets it. The files are intact, so closing
// the unused tables mends that.
#ifndef CARILLON_GUARD_BROKEN_TRIGGERS_H
#define CARILLON_GUARD_BROKEN_TRIGGERS_H

#include "sql/statement.h"

// The thread's statement has got a table lock.
void broken_triggers_note_lock(void);
// The thread's statement has ended with that error, or with 0.
void broken_triggers_end_statement(int error);
// Before DDL runs at its place in the order, where it must not fail on one node alone.
void broken_triggers_begin_ddl(const struct statement *statement);

#endif
