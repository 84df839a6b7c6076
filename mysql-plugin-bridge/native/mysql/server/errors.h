// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

// The two errors that applications know from servers with wsrep patches, word for word.
#ifndef CARILLON_MYSQL_ERRORS_H
#define CARILLON_MYSQL_ERRORS_H

#include "server.h"

#define ERROR_CONFLICT_TEXT "Deadlock found when trying to get lock; try restarting transaction"

static inline void error_conflict(void) { server_raise(ER_LOCK_DEADLOCK, ERROR_CONFLICT_TEXT); }

static inline void error_not_ready(void) { server_raise(ER_UNKNOWN_COM_ERROR, "WSREP has not yet prepared node for application use"); }

#endif
