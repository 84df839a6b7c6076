// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

// With foreign_key_checks off, InnoDB does not lock the parent of a row. A change of that parent could then cascade to the row
// on some nodes, and miss it on others (docs/internals/certification.md).
#ifndef CARILLON_GUARD_UNCHECKED_ROWS_H
#define CARILLON_GUARD_UNCHECKED_ROWS_H

#include "write_set/binlog.h"

struct write_set;

// A write set with such rows has the flag IMPLICIT_DEPS. One has got all of its rows on this node.
void unchecked_rows_note(struct bytes names);
// The same for the calling client's own, which must not count against itself: `since` then moves behind it.
void unchecked_rows_note_own(const struct write_set *ws, int64_t *since);
// Whether the write set has updates or deletes for which InnoDB looks for children.
bool unchecked_rows_matter_to(const struct write_set *ws);
// Whether the calling client's updates or deletes may have missed such rows, which were noted after the query id `since`.
bool unchecked_rows_may_be_missed(const struct write_set *ws, int64_t since);

#endif
