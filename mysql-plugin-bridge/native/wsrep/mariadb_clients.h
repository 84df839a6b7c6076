// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

// Connects the folder client/ with MariaDB.
#ifndef CARILLON_MARIADB_CLIENTS_H
#define CARILLON_MARIADB_CLIENTS_H

#include <stdbool.h>

struct provider;

// Call it before the server makes its first session, after guard_start.
void mariadb_clients_start(struct provider *p);
// Call it before the server takes clients, when its plugins are loaded.
void mariadb_clients_watch_logins(void);
// Whether the server asks for wsrep_sync_wait in the thread of a client. Then the next function waits, and tells whether it has succeeded.
bool mariadb_clients_judge_waits(const struct provider *p);
bool mariadb_clients_await(void);
// The calling thread is an applier that has just run a statement.
void mariadb_clients_note_ddl(void);

#endif
