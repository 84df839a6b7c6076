// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

// The server leaves the rows of a failed statement in the binary log's cache if a function or trigger of that statement has created or
// dropped a temporary table. InnoDB has rolled them back, so they must not get into the write set.
#ifndef CARILLON_MYSQL_FAILED_STATEMENTS_H
#define CARILLON_MYSQL_FAILED_STATEMENTS_H

#include "mysql/server/server.h"
#include "mysql/statements/kinds.h"

// Each statement of a client, before evaluation.h counts it.
void failed_statements_begins(THD *thread, const struct audit_query *query, enum statement_kind kind);
void failed_statements_ends(THD *thread, const struct audit_query *query, enum statement_kind kind);
// Before the cache is read. False: it may have such rows, and it is not known which they are.
bool failed_statements_are_known(THD *thread);
// Whether one of them has written the event at that position of the transaction's cache.
bool failed_statements_include(THD *thread, uint64_t position);
// The transaction has ended.
void failed_statements_forget(THD *thread);

#endif
