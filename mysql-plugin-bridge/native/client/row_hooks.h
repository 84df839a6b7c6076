// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

// Stands in for the methods by which InnoDB's handlers read and write rows, and notes what they lock (held_locks.h).
#ifndef CARILLON_ROW_HOOKS_H
#define CARILLON_ROW_HOOKS_H

#include "client.h"

// Call it before the server takes clients, in a thread that has a session. The engines must be open, and no other part of
// the provider may stand in for these methods yet.
void row_hooks_install(void);
// The record with the locks of the session's present transaction, or NULL.
struct client *row_hooks_locker(void *session);
// The session's transaction may have undone changes, and kept their locks.
void row_hooks_note_undo(void *session);

#endif
