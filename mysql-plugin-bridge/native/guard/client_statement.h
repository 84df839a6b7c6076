// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

// What the guard does before the server parses a statement, and after it has run it.
#ifndef CARILLON_GUARD_CLIENT_STATEMENT_H
#define CARILLON_GUARD_CLIENT_STATEMENT_H

#include "base/lexer.h"

#include <stdbool.h>

struct provider;

// False: the server lacks a variable.
bool client_statement_prepare(void);
// The server calls these two also for each statement of a stored program. The second one is false for those. The first one is true if
// the statement replicates, and its tables were locked before it: by LOCK TABLES or for the caller of a trigger or function.
bool client_statement_begin(struct provider *p, void *session);
bool client_statement_end(void *session);
// Whether the session runs the text that its client has sent, and no prepared statement or stored program.
bool client_statement_is_outermost(void *session);
// The same for all of the statements that the client has sent together.
bool client_statement_is_in_request(void *session);
// The session begins to execute a prepared statement.
void client_statement_note_execution(void *session);
// Whether it runs such a statement, or one of the request, and none of a stored program.
bool client_statement_is_of_client(void *session);
// Whether the session runs the statement PREPARE.
bool client_statement_only_prepares(const void *session);
bool client_statement_is_in_row_format(void *session);
// The server announces only the first statement of a request. This looks at the one behind the statement that has just ended. True:
// `next` begins with it, and it will get no lock of its own.
bool client_statement_look_ahead(struct provider *p, void *session, bool has_succeeded, struct statement *next);
// With unique_checks and foreign_key_checks off, InnoDB fills an empty table in bulk. If it then meets a duplicate it undoes all rows, and
// after INSERT IGNORE it tells nobody. This turns unique_checks on again. Appliers insert row by row anyway, and they set the pace.
void client_statement_check_uniqueness(void *session);

// Whether the statement that the server announces is one of a stored program, which the client's text has called.
bool client_statement_is_within(void *session);

#endif
