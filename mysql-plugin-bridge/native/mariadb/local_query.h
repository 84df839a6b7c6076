// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

// Queries within the MariaDB server that has loaded the provider, by its service for plugins. They need no account.
#ifndef CARILLON_LOCAL_QUERY_H
#define CARILLON_LOCAL_QUERY_H

#include <stdbool.h>
#include <stddef.h>

struct text;

// The service came with MariaDB 10.7.
bool local_query_is_possible(void);
// Runs the statement `first`, unless it is NULL. Adds the first field of the first row, if there is one. False: `answer` has the error.
bool local_query_after(const char *first, const char *query, struct text *answer);
static inline bool local_query(const char *query, struct text *answer) { return local_query_after(NULL, query, answer); }
// Queries run one at a time. After true, those of the calling thread wait for no other until it calls local_query_release.
bool local_query_try_to_reserve(void);
void local_query_release(void);
enum { LOCAL_FIELDS = 40 };
// There are LOCAL_FIELDS fields. One that is NULL or missing is empty.
typedef void local_row(void *context, const char *const *fields);
typedef void local_work(void *session, void *context);
// Runs `work` in another thread, with a session that waits for no lock and has no limit of time. False: there is no session.
bool local_query_session(local_work *work, void *context);
// For that work. Returns the number of the error, or 0. The query must neither group nor join.
unsigned local_query_select(void *session, const char *query, local_row *row, void *context);
// The same for any statement.
unsigned local_query_run(void *session, const char *statement, local_row *row, void *context);
// Whether the server calls the provider from within such a query.
bool local_query_runs_here(void);

#endif
