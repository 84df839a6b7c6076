// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

// The server keeps the parse trees of prepared statements and of stored procedures, and runs them again. This follows which statements of
// a session are such, and refuses DDL among them that the other nodes would parse to something else.
#ifndef CARILLON_MYSQL_PREPARED_H
#define CARILLON_MYSQL_PREPARED_H

#include "base/lexer.h"
#include "mysql/server/server.h"
#include "mysql/statements/kinds.h"

void prepared_command_begins(THD *thread, const struct audit_command *command);
// The beginning and the end of each statement.
void prepared_follow(THD *thread, const struct audit_query *query, enum statement_kind kind);
// Before the server parses a text. Tells whether the server is going to prepare it, perhaps once more after DDL.
bool prepared_parse_begins(THD *thread, struct server_text text);
// For DDL. False: the client has its error.
bool prepared_allows(THD *thread, const struct audit_query *query, const struct statement *statement);

#endif
