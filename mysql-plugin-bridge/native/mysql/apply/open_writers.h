// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

// Removes the rivals of a write set (wsrep/rivals.h). Each has a metadata lock on the tables that it has changed, so the applier asks for
// a lock that conflicts with those, and the lock watch does the rest.
#ifndef CARILLON_MYSQL_OPEN_WRITERS_H
#define CARILLON_MYSQL_OPEN_WRITERS_H

#include "mysql/server/sql.h"

struct event;

// Returns when the transactions that were writing to the write set's tables have ended, and at once if `event` is NULL. It keeps no lock,
// since the server applies no rows under LOCK TABLES. False: the wait was cut short, and sql->error says by what.
bool open_writers_await(struct sql *sql, const struct event *event);

#endif
