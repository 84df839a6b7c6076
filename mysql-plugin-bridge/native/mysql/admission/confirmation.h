// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

// DDL runs on its origin first. Its client gets OK only when the group has ordered the outcome with which the other nodes compare theirs.
#ifndef CARILLON_MYSQL_CONFIRMATION_H
#define CARILLON_MYSQL_CONFIRMATION_H

#include "mysql/server/server.h"
#include "mysql/statements/kinds.h"

// Call it at the end of each statement. Ends its turn, and waits if it has committed DDL. If the group does not confirm that, the client
// has an error.
void confirmation_await(THD *thread, const struct audit_query *query, enum statement_kind kind);

#endif
