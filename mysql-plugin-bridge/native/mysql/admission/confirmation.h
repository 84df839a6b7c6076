// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

// DDL runs on its origin first. If it then fails on most other nodes, the cluster skips it. So its client gets OK only when the nodes have
// voted to keep it.
#ifndef CARILLON_MYSQL_CONFIRMATION_H
#define CARILLON_MYSQL_CONFIRMATION_H

#include "mysql/server/server.h"
#include "mysql/statements/kinds.h"

// Call it at the end of each statement, after its turn. Waits if the statement has committed DDL. If the nodes do not confirm that, the
// client has an error.
void confirmation_await(THD *thread, const struct audit_query *query, enum statement_kind kind);

#endif
