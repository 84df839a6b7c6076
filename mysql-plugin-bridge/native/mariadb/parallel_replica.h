// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

// A node that replicates from another server with slave_parallel_threads.
#ifndef CARILLON_PARALLEL_REPLICA_H
#define CARILLON_PARALLEL_REPLICA_H

#include <stdbool.h>
#include <stdint.h>

// The calling thread is about to send a commit. If it is a worker of a parallel replica, waits until the source's earlier transactions
// have committed. False: the transaction must not commit, and the worker has the error.
bool parallel_replica_await_prior_commits(void);
// The calling thread has rolled back a transaction that it never sent. If it is a replica's and was killed, gives it the error for that.
void parallel_replica_report_kill(void);
// The calling thread is about to replay the transaction of its own `connection`. Rolls that back if it is a replica's.
void parallel_replica_roll_back(uint64_t connection);

#endif
