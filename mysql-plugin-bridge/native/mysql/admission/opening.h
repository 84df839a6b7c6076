// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

// The server reads some session variables into a table's expressions when it opens the table, and then lends the open table to all
// sessions. So a client with its own value of such a variable would change what this node stores for everybody, even by a SELECT.
#ifndef CARILLON_MYSQL_OPENING_H
#define CARILLON_MYSQL_OPENING_H

#include "base/lexer.h"
#include "mysql/server/server.h"
#include "mysql/statements/kinds.h"
#include "write_set/binlog.h"

// Whether the session has the global values of all these variables, and no hint in the statement's `text` names one.
bool opening_is_as_usual(THD *thread, struct bytes text);
// False: the statement would open a table otherwise than other nodes do, and the client has its error. NULL stands for a command that may
// open any table.
bool opening_allows(THD *thread, const struct statement *statement);
// The same before the server prepares the statement, or lists a table's columns. See preparers.h.
bool opening_allows_preparing(THD *thread, const struct statement *statement);
// Before each commit of a client or an applier. See preparers.h.
void opening_definition_commits(THD *thread);
// A statement may wait for DDL after it was allowed, and then open a table that it could not know. This makes the server open such tables
// anew for the next session, so it belongs where the statement still has them. True: the statement has to be judged again.
bool opening_was_overtaken(THD *thread);
// After evaluation_statement_ends, which counts the statements that still run.
void opening_statement_ends(THD *thread, const struct audit_query *query, bool was_overtaken);
void opening_command_ends(THD *thread);

// While a global value changes, write sets with the former value are still on their way. These two keep the appliers and the clients from
// lending each other the tables that depend on that value.
// For clients, before and after each statement.
void opening_follow_globals(THD *thread, enum statement_kind kind);
// For appliers, before and after each write set. The first function gives the settings in which its origin is unlike this node, as bits of
// enum common_setting. If there are any, the second one has the tables that depend on them opened anew.
unsigned opening_settings_of_rows(struct bytes events);
void opening_follow_rows(struct bytes events, unsigned unlike);

// These give bits of enum common_setting: those of `candidates` on which the table depends, and those of the expressions that DDL may add.
unsigned opening_settings_of_table(const char *database, const char *table, unsigned candidates);
unsigned opening_settings_of_ddl(const struct statement *statement);

#endif
