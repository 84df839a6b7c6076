// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

// When each table was last named by an unchecked write: one to a child table while foreign_key_checks is off. A transaction that changes
// a parent under READ COMMITTED has no lock against those (docs/internals/certification.md).
//
// A moment is a query id with MariaDB, and a seqno with MySQL.
#ifndef CARILLON_UNCHECKED_WRITES_H
#define CARILLON_UNCHECKED_WRITES_H

#include "binlog.h"

// An empty section of names stands for all tables.
void unchecked_writes_note(struct bytes names, int64_t moment);
// Whether one was noted for any of these tables after that moment. Tables share slots, so it may have been for another table.
bool unchecked_writes_follow(struct bytes names, int64_t moment);
// The latest moment of any table.
int64_t unchecked_writes_latest(void);

#endif
