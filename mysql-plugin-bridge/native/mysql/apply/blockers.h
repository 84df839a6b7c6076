// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

// Clients that hold a lock for which an applier waits. Their next write or commit fails with error 1213; whoever does neither within a
// second is disconnected. InnoDB could roll them back from outside, but one that reads next would then commit rows that are gone.
#ifndef CARILLON_MYSQL_BLOCKERS_H
#define CARILLON_MYSQL_BLOCKERS_H

#include <stdbool.h>
#include <stdint.h>

bool blockers_start(void);
void blockers_stop(void);
// Tells that session, once, that it is in the way.
bool blockers_must_yield(uint32_t thread_id);
// Transactions that gave way, or were disconnected.
uint64_t blockers_aborted(void);

#endif
