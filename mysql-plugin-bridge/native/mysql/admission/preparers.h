// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

// To prepare a statement the server opens its tables, and lends them to other sessions before the plugin hears of that. So a session with
// its own settings (see opening.h) must not be preparing while DDL commits that gives a table an expression which depends on them.
// `settings` has a bit for each of those settings. All functions act for the calling thread.
#ifndef CARILLON_MYSQL_PREPARERS_H
#define CARILLON_MYSQL_PREPARERS_H

#include "mysql/server/server.h"

// Before the statement is judged. Waits while such DDL commits. False: the client has its error.
bool preparers_enter(THD *thread, unsigned settings);
// Before the DDL commits. Lets the sessions that are preparing finish, and interrupts those that do not, since they may wait for this DDL.
void preparers_hold(unsigned settings);
// Ends what either of the two has begun, if anything. Appliers call it themselves, since no audit event ends their statements.
void preparers_leave(void);

#endif
