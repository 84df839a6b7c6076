// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

// InnoDB builds a table by two global variables, which an applier sets to those of its write set's origin. Turns keep most DDL of clients
// away from that, but OPTIMIZE TABLE takes none. So each side waits here for the other.
#ifndef CARILLON_MYSQL_TABLE_GLOBALS_H
#define CARILLON_MYSQL_TABLE_GLOBALS_H

#include <stdbool.h>

enum globals_user { GLOBALS_CLIENT, GLOBALS_APPLIER };

// Either side may wait for a lock that the other keeps, so this wait has a limit. A statement has read the variables long before.
void table_globals_enter(enum globals_user user);
void table_globals_leave(enum globals_user user);

#endif
