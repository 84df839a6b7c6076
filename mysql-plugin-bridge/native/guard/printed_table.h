// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

// CREATE TABLE ... SELECT travels as the text that SHOW CREATE TABLE gives for the new table.
#ifndef CARILLON_GUARD_PRINTED_TABLE_H
#define CARILLON_GUARD_PRINTED_TABLE_H

#include "catalog.h"
#include "write_set/binlog.h"

struct query_event;

// The server prints a question mark for a character such as an emoji. Whether the text in these events has one in a member or a default,
// which the file of the new table may not have.
bool printed_table_may_lose_characters(struct bytes events, struct object_name table);
// For an applier. The text is in UTF-8, but its event names the character set of the client. Adds the events with the right one. With
// `replaces` they also replace a table that exists. False: that makes no difference, and it has added nothing.
bool printed_table_add_adapted(struct bytes events, bool replaces, struct text *adapted);
// Whether the events are those of such a statement.
bool printed_table_is_in(struct bytes events);
// The same, and gives the event of the definition.
bool printed_table_read(struct bytes events, struct query_event *found);

#endif
