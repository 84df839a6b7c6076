// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

// Commits become visible, and enter the binary log, in the group's order. A commit waits until those before it have their places in the
// server's group commit, and not until they are complete.
#ifndef CARILLON_MYSQL_COMMIT_ORDER_H
#define CARILLON_MYSQL_COMMIT_ORDER_H

#include "base/provider.h"
#include "mysql/server/sql.h"

// Before the provider connects. False: memory ran out.
bool commit_order_start(struct provider *p, struct sql *sql);
// When the provider is gone.
void commit_order_free(void);
// The last seqno that has its place, with all before it.
int64_t commit_order_reached(void);

// For a thread that holds no locks.
void commit_order_await(int64_t seqno);
// In before_commit of an applier. False: it must roll back, since an earlier write set needs its locks, or will not be committed here.
bool commit_order_enter_as_applier(THD *thread, uint32_t thread_id, int64_t seqno);
// In before_commit of a client that has its verdict. It cannot be replayed, so it commits out of order if an earlier write set needs locks
// that it cannot release. False: the node leaves without an earlier write set, and must not commit this one either.
bool commit_order_enter_as_client(THD *thread, uint32_t thread_id, int64_t seqno, bool is_definition);
// Waits a moment for that seqno's place, and calls for a look at the locks if nothing moves. Tells whether the seqno has its place.
bool commit_order_wait_briefly(int64_t seqno);
// The number of clients' commits that have overtaken an earlier write set.
uint64_t commit_order_overtakes(void);

#endif
