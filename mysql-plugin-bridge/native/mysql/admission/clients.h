// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

// Connects the folder client/ with MySQL.
#ifndef CARILLON_MYSQL_CLIENTS_H
#define CARILLON_MYSQL_CLIENTS_H

#include "mysql/server/server_abi.h"

// Call it before the node joins.
void mysql_clients_start(void);
// These two hear that a statement begins a transaction, and the audit events. False: the client has its error.
bool mysql_clients_begin_transaction(THD *thread);
bool mysql_clients_follow(THD *thread, int event_class, const void *event);

#endif
