// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

// CREATE TABLE ... SELECT can make a column that may be NULL and has no default. No definition can say that, so the other nodes give it the
// default NULL. The origin then does the same.
#ifndef CARILLON_GUARD_CREATED_TABLE_H
#define CARILLON_GUARD_CREATED_TABLE_H

#include "catalog.h"
#include "write_set/binlog.h"

struct guard_host;

// The thread's statement has created this table outside of total order.
void created_table_note(struct object_name table);
// A replica gets the statement as a definition and rows. The server puts that definition into the write set only if it has a binary log.
void created_table_log_for_replica(void *session);
// The thread's statement has raised a warning, which without IGNORE may have been this error.
void created_table_note_warning(int error, struct bytes message);
// Whether the thread's new table may lack a row that its `events` have.
bool created_table_may_lack_rows(void *session, struct bytes events);
// See printed_table_may_lose_characters.
bool created_table_may_lose_characters(struct bytes events);
// The thread has ended a statement, which may be one of a function that the query calls.
void created_table_complete(const struct guard_host *host);
bool created_table_is_being_filled(void);

#endif
