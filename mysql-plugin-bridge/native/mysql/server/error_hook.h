// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

// The plugin sees each error that a thread of the server raises, before the server handles it.
#ifndef CARILLON_MYSQL_ERROR_HOOK_H
#define CARILLON_MYSQL_ERROR_HOOK_H

#include "sql.h"

// When the server has started, and before the plugin is unloaded.
void error_hook_install(void);
void error_hook_remove(void);

// Ends the statement of that session, as KILL QUERY does. But the session gets error 1213, and its whole transaction is rolled back.
bool error_hook_abort(struct sql *sql, uint32_t thread_id);

// With replica_skip_errors a BINLOG statement passes over rows that fail, and succeeds. Call the first function before such a statement.
// The second one then returns false, and puts the first skipped error into `sql`, if there was one. `tolerates`: rows may be missing, or
// be there already.
void error_hook_watch_skips(bool tolerates);
bool error_hook_has_skipped_nothing(struct sql *sql);

#endif
