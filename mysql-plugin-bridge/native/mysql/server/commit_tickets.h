// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

// The server's tickets for group commit. A session enters the binary log's queue only when those with earlier tickets have entered it, and
// the log and InnoDB keep the order of that queue. No hook tells when a session has entered, so without tickets a commit can keep its
// place only by waiting until the commit before it is complete.
#ifndef CARILLON_MYSQL_COMMIT_TICKETS_H
#define CARILLON_MYSQL_COMMIT_TICKETS_H

#include "server.h"

// Looks for the ticket in that session, and turns the protection GROUP_COMMIT off if there is none. Call it once, before any commit.
void commit_tickets_find(THD *thread);
// For before_commit, when nothing can stop the commit any more. Tells whether it will be visible before the commits of all later callers.
// Every commit must call it: the server miscounts a session that is killed while it waits for its ticket, and that wait happens here.
bool commit_tickets_take(THD *thread);
// Gives back a ticket that a failed commit has left unused.
void commit_tickets_return(THD *thread);

#endif
