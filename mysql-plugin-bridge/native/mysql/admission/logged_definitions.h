// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

// For CREATE TABLE ... SELECT, and for LIKE with a temporary table, the server logs what SHOW CREATE TABLE would give the session. The mode
// ANSI leaves options out of that, and show_create_table_verbosity adds one. Both are off while such a statement runs.
#ifndef CARILLON_MYSQL_LOGGED_DEFINITIONS_H
#define CARILLON_MYSQL_LOGGED_DEFINITIONS_H

#include "mysql/server/server.h"

void logged_definitions_make_plain(THD *thread);
void logged_definitions_restore(THD *thread);

#endif
