// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

// An applier computes generated columns, checks and functional indexes anew, and several session variables change their values. This
// keeps the values under which each row of a client's transaction was written, so that its write set can tell them.
#ifndef CARILLON_MYSQL_EVALUATION_H
#define CARILLON_MYSQL_EVALUATION_H

#include "base/text.h"
#include "mysql/server/server.h"
#include "mysql/statements/kinds.h"

// As the server keeps them, in the order of enum server_variable; of sql_mode only what expressions depend on.
struct evaluation {
    uint64_t values[EVALUATION_VARIABLES];
};

struct evaluation evaluation_of_session(THD *thread);
// The name of one of those variables, a bit for each, whose value is not the global one. NULL: there is none.
const char *evaluation_unlike_server(const struct evaluation *evaluation, unsigned variables);
bool evaluation_has_system_zone(const struct evaluation *evaluation);

// Each statement of a client, also within stored programs.
void evaluation_statement_begins(THD *thread, enum statement_kind kind, bool is_outermost);
void evaluation_statement_ends(THD *thread, enum statement_kind kind);
// Before a statement writes rows.
void evaluation_statement_writes(THD *thread);
void evaluation_transaction_ends(THD *thread);

// Of the event at that position of the transaction's cache. Returns a bit for each variable that is not known, since a trigger or function
// had another value than the statement that ran it.
unsigned evaluation_at(THD *thread, uint64_t position, struct evaluation *found);
// Adds them as the fields of an annotation.
void evaluation_annotate(const struct evaluation *evaluation, struct text *fields);

#endif
