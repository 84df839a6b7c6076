// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

// Dumps treat a sequence as a table: they lock it for reading, and some restore it by INSERT.
#ifndef CARILLON_GUARD_DUMPED_SEQUENCES_H
#define CARILLON_GUARD_DUMPED_SEQUENCES_H

#include "base/lexer.h"
#include "catalog.h"

// A client's statement is about to be parsed. The server refuses LOCK TABLES for a sequence only while the session has wsrep_on, so a
// statement that locks for reading runs without that. It writes nothing.
void dumped_sequences_allow_lock(void *session, const struct statement *statement);
// Whether the session lacks wsrep_on for that reason.
bool dumped_sequences_are_being_locked(const void *session);
// The statement has ended, or has got past that refusal.
void dumped_sequences_end_lock(const void *session);
// The session has locked that sequence for writing. Whether its statement inserts a row there, and all nodes can run its text.
bool dumped_sequences_get_row(void *session, struct object_name sequence);

#endif
