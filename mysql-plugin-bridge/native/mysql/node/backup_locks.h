// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

// Finds the locks of backups that make writes wait. Unlike MariaDB, MySQL does not tell its provider of them.
#ifndef CARILLON_MYSQL_BACKUP_LOCKS_H
#define CARILLON_MYSQL_BACKUP_LOCKS_H

#include "mysql/server/sql.h"

// A client's statement that may take such a lock begins or ends, or an applier's DDL may wait for one.
void backup_locks_expect(void);
// One thread calls this often. It queries the server only after such a statement, and for as long as there is a lock.
void backup_locks_look(struct sql *sql);

#endif
