// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

// A session with wsrep_on=OFF works on this server alone. Write sets are made of what the server would log, so the binary log of a session
// follows that variable, and not sql_log_bin.
#ifndef CARILLON_MYSQL_LOCAL_WORK_H
#define CARILLON_MYSQL_LOCAL_WORK_H

#include "mysql/server/server.h"

extern struct session_flag local_work_variable;

// When it is known whether the server is a node.
void local_work_start(void);
// After each SET, which may have assigned sql_log_bin.
void local_work_follow(THD *thread);
// Before a session that replicates changes rows or definitions. False: the client has its error.
bool local_work_allows_change(THD *thread);

#endif
