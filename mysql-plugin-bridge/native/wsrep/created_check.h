// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

// MariaDB's CREATE TABLE ... SELECT travels as a transaction, with a definition that the server has printed. The nodes compare the tables
// that they have made of it, as after any DDL (docs/internals/digests.md). These functions do nothing for other write sets.
#ifndef CARILLON_CREATED_CHECK_H
#define CARILLON_CREATED_CHECK_H

#include "write_set/binlog.h"

struct provider;

// An applier has committed the write set, and has not released it yet.
void created_check_applied(struct provider *p, int64_t seqno, struct bytes events);
// The client's thread has committed it, and has left the order.
void created_check_committed(struct provider *p, int64_t seqno, struct bytes events, bool is_replayed);
// That thread has ended its statement. Only now can another session read the table.
void created_check_end(struct provider *p, bool is_complete);

#endif
