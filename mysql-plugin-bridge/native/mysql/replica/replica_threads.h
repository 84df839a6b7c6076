// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

// The threads that apply a channel's transactions. To the cluster they are clients whose transactions have GTIDs already.
#ifndef CARILLON_MYSQL_REPLICA_THREADS_H
#define CARILLON_MYSQL_REPLICA_THREADS_H

#include "mysql/server/server.h"
#include "mysql/server/sql.h"

// Before any thread's DDL or maintenance. A replica thread waits as for its commit. False: it has an error.
bool replica_may_define(THD *thread);
// Before a replica thread's write set is made. Waits for the transactions that the source has committed before this one. False: the
// thread has an error, and tries again or stops.
bool replica_may_commit(THD *thread);

// A replica thread owns the GTID of its transaction, and an applier with the same GTID waits for it. So a replica thread must not go on
// waiting for appliers while this is true. It is false for all other threads.
bool replica_must_yield(THD *thread);
// An applier begins or ends a write set with a source's GTID.
void replica_note_applier(bool begins);

// If that session is a worker of a channel, ends all workers of this channel, which is then started again. False: it is no worker.
bool replica_end_workers(struct sql *sql, uint32_t thread_id);

#endif
