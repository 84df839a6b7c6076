// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

// Which statements of clients may run, and when. A session with wsrep_on=OFF works on this server alone, and passes.
#ifndef CARILLON_MYSQL_ADMISSION_H
#define CARILLON_MYSQL_ADMISSION_H

#include "mysql/server/server.h"

// Before the first statement of a transaction, and before its locks.
int admission_begin(struct observed *observed, int *error);
// Before a statement writes rows; its tables are open.
int admission_write(struct observed *observed, int *refusals);
// The beginning of each command of the protocol.
int admission_command(THD *thread, const struct audit_command *command);
// Before the server parses a client's text.
int admission_parse(THD *thread, const struct audit_parse *parse);
// The beginning and the end of each statement.
int admission_audit(THD *thread, int event_class, const void *event);
// A session ends.
void admission_release(THD *thread);
// How many statements of sessions with wsrep_on=OFF have written rows or changed definitions.
uint64_t admission_unlogged_writes(void);

#endif
