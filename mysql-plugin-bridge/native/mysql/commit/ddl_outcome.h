// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

// Makes the outcome of DDL that MySQL has committed (docs/internals/digests.md). The thread that runs the statement calls these functions.
#ifndef CARILLON_MYSQL_DDL_OUTCOME_H
#define CARILLON_MYSQL_DDL_OUTCOME_H

#include "base/lexer.h"
#include "order/outcomes.h"

// The statement, which is in UTF-8, is about to run. `database` is its session's.
void ddl_outcome_begin(const struct statement *statement, const char *database);
// A client's statement has its place in the commit order. `events` are the data of its write set.
void ddl_outcome_commits(int64_t seqno, struct bytes events);
// A client's statement commits, and its write set is empty, because the server has not run it as a transaction.
void ddl_outcome_commits_unsent(int64_t seqno);
// The same as ddl_outcome_commits for an applier, before it runs the statement.
void ddl_outcome_is_applied(int64_t seqno, struct bytes event);
// The seqno of that commit, or 0 if there has been none.
int64_t ddl_outcome_seqno(void);
// The statement has released its tables. Adds its outcome.
void ddl_outcome_make(unsigned error, struct text *outcome);
// Whether the statement names tables, and all that it has committed is unsent.
bool ddl_outcome_is_unsent(void);
// Such a statement has released its tables. False: it has changed them, and this node leaves.
bool ddl_outcome_check_unsent(void);
void ddl_outcome_forget(void);

#endif
