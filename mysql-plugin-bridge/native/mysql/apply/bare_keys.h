// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

// The server computes a stored column of an old row anew before it looks for that row. So it misses a row that was written in another
// time zone, if such a column is part of the key. It takes the column as it is where the event has nothing but the key.
#ifndef CARILLON_MYSQL_BARE_KEYS_H
#define CARILLON_MYSQL_BARE_KEYS_H

#include "base/text.h"
#include "write_set/binlog.h"

// In an annotation: the numbers of the key's columns for the next rows event, each with a blank behind it.
#define BARE_KEYS_FIELD "key_columns"

// Whether all members follow that field.
bool bare_keys_are_possible(void);
// Adds an event that updates or deletes rows, with only these columns in its old rows. One of `maps` is that of its table. False: it is
// cut off, or memory ran out.
bool bare_keys_add_event(struct bytes event, struct bytes maps, const char *key_columns, struct text *to);

#endif
