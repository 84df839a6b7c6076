// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

// Global variables that decide what a write set does, and for which a session has no value of its own. An applier changes them for one
// write set: to the origin's values for DDL, and to no limit where this node's limit has failed a write set that its origin has accepted.
#ifndef CARILLON_MYSQL_GLOBALS_H
#define CARILLON_MYSQL_GLOBALS_H

#include "mysql/server/sql.h"

// The prefix of such a variable in an annotation.
#define GLOBALS_PREFIX "global."

// `changed` is the caller's record of what these functions have changed, and is empty at first.
bool globals_imitate(struct sql *sql, const struct text *annotation, struct text *changed);
// Whether that error comes from a limit that is not lifted yet.
bool globals_have_limit(unsigned error, const struct text *changed);
// Only one applier at a time may lift limits.
bool globals_lift_limit(struct sql *sql, unsigned error, struct text *changed);
// Leaves a variable alone that somebody else has changed meanwhile. Keeps sql->error, and empties `changed`.
void globals_restore(struct sql *sql, struct text *changed);

#endif
