// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

// The cache in which MariaDB collects the events of a transaction, also without a binary log.
#ifndef CARILLON_BINLOG_CACHE_H
#define CARILLON_BINLOG_CACHE_H

#include <stdbool.h>
#include <stddef.h>

void binlog_cache_init(void);
bool is_mariadb_without_binlog(void);
// The client's thread is about to change a row: a rollback of its statement, or to a savepoint, must take the row out of the write set.
void binlog_cache_follow_rollbacks(void);
// The current session is about to commit, and logs these events in place of its own. Without any it logs no transaction at all.
bool binlog_cache_replace(const void *events, size_t length);

#endif
