// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

// Threads that the provider adds to the server's.
#ifndef CARILLON_SERVER_THREADS_H
#define CARILLON_SERVER_THREADS_H

#include <stdbool.h>

// A thread of the provider calls functions of the server between these two.
void server_thread_enter(void);
void server_thread_leave(void);
// Has the server start one more applier. False: it has not.
bool server_start_applier(void);
// SET GLOBAL wsrep_slave_threads does not count appliers that are still starting, and then waits for exactly its number. This has those
// too many exit after their next commit, once two calls have found the same surplus.
void server_dismiss_surplus_appliers(long *last_surplus);

#endif
