// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

// The server logs CREATE TABLE ... SELECT as SHOW CREATE TABLE would print the new table. That text has a question mark for each character
// beyond utf8mb3 in the members of an ENUM or SET, and only six digits of the default of a FLOAT. Nobody can read the new table before its
// commit, so the exact values come from the client's text, or from the columns of the tables that this text names.
#ifndef CARILLON_MYSQL_COPIED_COLUMNS_H
#define CARILLON_MYSQL_COPIED_COLUMNS_H

#include "base/lexer.h"
#include "mysql/server/server.h"

// Adds the logged text with the exact values, or nothing if it has no value in doubt. Both texts are in UTF-8, and `database` is the
// session's. False: the client has its error.
bool copied_columns_add_exact(THD *thread, const struct statement *logged, const struct statement *sent, const char *database,
                              struct text *to);

#endif
