// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

// Makes the outcome of each statement that MariaDB runs in total order, and has it compared with the origin's (docs/internals/digests.md).
// The thread that runs the statement calls these functions, while the statement still has its place in the order.
#ifndef CARILLON_DDL_CHECK_H
#define CARILLON_DDL_CHECK_H

#include "order/outcomes.h"

struct event;

// The thread is about to run the statement in `events`, which must stay where they are until ddl_check_forget.
void ddl_check_begin(struct provider *p, struct bytes events);
// The same for an applier. Returns the event to apply: a statement that has failed on its origin without effect becomes one that does
// nothing.
struct event *ddl_check_begin_applying(struct provider *p, struct event *event);
// The statement has run, and nothing has committed since. `error` is what the server has reported to its provider.
enum settlement ddl_check_end(int64_t seqno, bool is_applier, const wsrep_buf_t *error);
void ddl_check_forget(void);

// Adds the outcome of the CREATE TABLE ... SELECT in `events`, or nothing if these are of another kind. Unless the table `is_readable`, the
// outcome equals any.
void ddl_check_add_created_table(struct provider *p, struct bytes events, bool is_readable, struct text *outcome);

#endif
