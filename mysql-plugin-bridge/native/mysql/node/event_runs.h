// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

// The plugin's part in running each event once (docs/internals/events.md).
#ifndef CARILLON_MYSQL_EVENT_RUNS_H
#define CARILLON_MYSQL_EVENT_RUNS_H

#include "base/provider.h"
#include "mysql/server/server.h"

// For plugin_traits.
bool event_runs_run_as_client(client_work *work, void *context);
// The calling thread begins a client's command, so it is not one of the scheduler's.
void event_runs_note_command(void);
// The calling thread begins a statement. False: it has an error, since the statement belongs to an event which this node must not run.
bool event_runs_allow_statement(THD *thread, bool is_nested);

#endif
