// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

// Which connection waits for whose lock in InnoDB, on a table or on a row.
#ifndef CARILLON_INNODB_LOCKS_H
#define CARILLON_INNODB_LOCKS_H

#include <stdint.h>

// Stores the connections that keep `waiter` from its lock, and returns how many; none if the server does not tell. InnoDB renews what it
// shows only after 100 ms without such a question.
int innodb_lock_holders(uint64_t waiter, uint64_t *holders, int max);

#endif
