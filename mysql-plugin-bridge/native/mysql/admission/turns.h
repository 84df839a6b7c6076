// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

// A data definition takes a turn in the group before it runs, and writers of its tables on other nodes wait until it is over. That only
// keeps it from failing: it is certified at its end like any transaction, so a turn that is lost harms no data.
#ifndef CARILLON_MYSQL_TURNS_H
#define CARILLON_MYSQL_TURNS_H

#include "mysql/server/server.h"
#include "write_set/binlog.h"

// Waits until the turns of other nodes before this one are over, or wait for this client's locks, or the client is killed. `names` as in
// statement.h.
void turn_take(THD *thread, int command, const struct text *names);
// `command` is the server's number for the statement that has ended, or ANY_COMMAND.
enum { ANY_COMMAND = -1 };
void turn_end(THD *thread, int command);
// From now on this node's own writers of the turn's tables wait, too. The second function tells whether they still do.
void turn_hold_own_clients(const THD *thread);
bool turn_holds_own_clients(const THD *thread);

// For appliers. Tells whether the write set is the beginning or the end of a turn.
bool turns_hear(struct bytes events, const wsrep_uuid_t *origin);
// With each view: whoever had a turn may be gone.
void turns_forget(void);

// Whether a turn holds back the writers of that table.
bool turns_hold(const char *database, const char *table);
// Until some turn is over, at most a moment.
void turns_await(void);

#endif
