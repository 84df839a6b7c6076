// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

// An applier computes some generated columns itself, and events of rows do not name the client's time zone. If that is not the global one
// and a table depends on it, the write set begins with an event that gives the applier's session that zone.
#ifndef CARILLON_GUARD_ROW_TIME_ZONE_H
#define CARILLON_GUARD_ROW_TIME_ZONE_H

#include "base/text.h"
#include "write_set/binlog.h"

enum { ZONE_NAME_BYTES = 80 };

// Of a client's transaction. All zero: it has written no row.
struct row_time_zone {
    const void *zone;               // the server's object
    char own_name[ZONE_NAME_BYTES]; // empty: it is the global zone
    bool has_changed;               // between two rows
};

// The session has written a row.
void row_time_zone_note(void *session, struct row_time_zone *zone);
// Adds the event with which the write set must begin, if there is one. `names` are those of its tables.
void row_time_zone_add_event(void *session, struct row_time_zone *zone, struct bytes names, struct text *event);
// Whether appliers would get some of these events in another zone than their client has had.
bool row_time_zone_is_lost(const struct row_time_zone *zone, struct bytes events);
// Whether a stored column or an index of one of these tables then has other values on the other nodes.
bool row_time_zone_matters(void *session, struct bytes names);
// Whether the events begin with a zone.
bool row_time_zone_is_in(struct bytes events);

#endif
