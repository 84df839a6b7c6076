// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

// REPLACE and an upsert compute stored generated columns anew for the old row, too. If the row has another value, as from another time
// zone, InnoDB would see no change where the appliers do. So the guard gives the old row its stored values back before InnoDB and the
// write set get it.
#ifndef CARILLON_GUARD_STORED_VALUES_H
#define CARILLON_GUARD_STORED_VALUES_H

#include <stdbool.h>

// False: the server lacks a symbol.
bool stored_values_install(void);
// A client has locked a table with such a column for writing. Until then no read of a row costs anything.
void stored_values_watch(void);

#endif
