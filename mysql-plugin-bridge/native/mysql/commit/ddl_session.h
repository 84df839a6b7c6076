// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

// What an applier must know of the session that has run DDL, beyond what the statement's event tells.
#ifndef CARILLON_MYSQL_DDL_SESSION_H
#define CARILLON_MYSQL_DDL_SESSION_H

#include "base/lexer.h"
#include "mysql/server/server.h"
#include "mysql/statements/kinds.h"
#include "write_set/binlog.h"

// Adds the fields of an annotation, at the commit of that DDL. `fields` has failed if the server gives no answer.
void ddl_session_annotate(THD *thread, uint32_t thread_id, enum statement_kind kind, const struct statement *statement,
                          const struct query *query, struct text *fields);
// The part of that which has the variables of the session.
bool ddl_session_add_variables(uint32_t thread_id, struct text *fields);
// InnoDB reads some global variables when it begins to build a table. The operator, or an applier that imitates another node, may change
// them before a long statement commits. So the first function notes them at its start. False: the server shuts down.
bool ddl_session_note_table_globals(THD *thread);
bool ddl_session_add_table_globals(THD *thread, struct text *fields);
// The command has ended without a commit, so appliers may change those variables again (table_globals.h).
void ddl_session_forget_table_globals(THD *thread);

#endif
