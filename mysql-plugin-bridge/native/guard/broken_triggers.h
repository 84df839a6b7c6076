// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

// The server parses a table's triggers when it opens the table. If the session is killed or aborted just then, the parser takes that for
// the end of the text. The table would go into the server's cache with a trigger that seems broken, or that lacks its end, and serve other
// sessions and DDL. So that cache takes no table until such a session has ended its statement.
#ifndef CARILLON_GUARD_BROKEN_TRIGGERS_H
#define CARILLON_GUARD_BROKEN_TRIGGERS_H

#include <stdbool.h>

// False: the server lacks a symbol.
bool broken_triggers_install(void);
// The thread's statement has closed its tables.
void broken_triggers_end_statement(void);

#endif
