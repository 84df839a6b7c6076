// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

// A thread that runs short statements for others. A client's thread is in the midst of its own statement, and can run none.
#ifndef CARILLON_MYSQL_ERRAND_H
#define CARILLON_MYSQL_ERRAND_H

#include "sql.h"

typedef bool errand(struct sql *, void *context);

bool errands_start(void);
void errands_stop(void);
// As in the process list.
uint32_t errands_session(void);
// Waits for the result. False, too, where the thread does not run.
bool errand_run(errand *work, void *context);
// Each ? in the query stands for the next of `values`, as a string. `row` runs on the errand's thread.
bool errand_select(sql_row *row, void *context, const char *query, const char *const *values);
// For a client's thread, and a query of one of the server's own tables. That client may have locked the table, so the wait for its lock is
// short. False: the client has its error.
bool errand_read_table(sql_row *row, void *context, const char *columns, const char *table, const char *condition);
// A mixed_ask.
bool errand_ask(const char *query, struct text *answer);
// For a statement without a result. False: `error` says why it failed.
bool errand_execute(const char *statement, struct text *error);
// Ends that connection.
bool errand_disconnect(uint32_t thread_id);

#endif
