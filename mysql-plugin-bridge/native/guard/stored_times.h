// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

// A stored generated column may depend on the time zone, as DATE() of a TIMESTAMP does. REPLACE, an upsert, and any write beside a hashed
// key compute such a column anew for the old row, too. If that gives another value than the stored one, only the appliers store it.
#ifndef CARILLON_GUARD_STORED_TIMES_H
#define CARILLON_GUARD_STORED_TIMES_H

#include "catalog.h"

// Whether all rows surely have the values that the global time zone gives. The first call reads the table, and so does the first one after
// DDL on it or a change of that zone. In between the guard admits only writes in that zone.
bool stored_times_are_current(struct object_name table);

#endif
