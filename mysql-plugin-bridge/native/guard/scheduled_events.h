// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

// MariaDB gives an event the status SLAVESIDE_DISABLED on all nodes but one. This keeps the status that a client has asked for
// (docs/internals/events.md).
#ifndef CARILLON_GUARD_SCHEDULED_EVENTS_H
#define CARILLON_GUARD_SCHEDULED_EVENTS_H

#include "guard.h"
#include "mariadb/query_event.h"

// On the origin of a statement. False: the session has the reason why it may not be sent.
bool scheduled_events_admit(void *session, struct text *notes);
// An applier is about to run the statement, or has done so.
void scheduled_events_begin_applying(void *session, const struct query_event *found);
void scheduled_events_end_applying(void);
// The session locks a table, whose name is NULL if it is not known.
void scheduled_events_note_lock(void *session, const char *database, const char *table);
// The session begins a statement. False: that is killed, since it belongs to an event which this node must not run.
bool scheduled_events_allow_statement(const struct guard_host *host, void *session);

#endif
