// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

// DDL on tables that the other nodes could not repeat, or would repeat with another result.
#ifndef CARILLON_MYSQL_TABLE_HAZARDS_H
#define CARILLON_MYSQL_TABLE_HAZARDS_H

#include "base/lexer.h"
#include "mysql/server/server.h"

// Call it while the statement has its turn. `database` is the session's. False: the client has its error.
bool table_hazards_allow(THD *thread, const struct statement *statement, const char *database);
// At the commit of such DDL. A server with a binary log refuses most of these defaults itself, and the client shall get that error.
bool table_hazards_allow_defaults(const struct statement *statement);

#endif
