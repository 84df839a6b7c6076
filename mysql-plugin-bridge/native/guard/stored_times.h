// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

// A stored generated column may depend on the time zone, as DATE() of a TIMESTAMP does. REPLACE and an upsert compute such a column anew
// for the old row, too. In another zone than that of the row's last write, InnoDB would see no change where the appliers do. So the guard
// gives the old row its stored values back before InnoDB and the write set get it.
#ifndef CARILLON_GUARD_STORED_TIMES_H
#define CARILLON_GUARD_STORED_TIMES_H

#include <stdbool.h>

// False: the server lacks a symbol.
bool stored_times_install(void);
// A client has locked a table with such a column for writing. Until then no read of a row costs anything.
void stored_times_watch(void);

#endif
