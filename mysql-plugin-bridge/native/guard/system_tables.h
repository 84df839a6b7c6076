// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

// Dumps and mariadb-secure-installation write the Aria tables of the database mysql directly. The server replicates no such write, so the
// guard has every node run its text.
#ifndef CARILLON_GUARD_SYSTEM_TABLES_H
#define CARILLON_GUARD_SYSTEM_TABLES_H

#include "base/lexer.h"
#include "catalog.h"

struct provider;

// A dump of all databases also replaces mysql.wsrep_cluster and the like, which hold a running node's own state. The server obeys most of
// that and then stops the restore with error 1142. This overwrites the text of such a statement with DO 0, before the server parses it.
void system_tables_keep_own_state(const struct provider *p, void *session, const struct statement *statement);
// Whether the session's own text writes a table of that database, and not only a trigger behind it.
bool system_tables_are_written_by(void *session);
// Whether each server keeps its own rows in the table of that name there.
bool system_tables_is_of_each_server(const char *name);
// The session has locked such a table for writing. Its statement is replicated, or refused.
void system_tables_write(const struct provider *p, void *session, struct object_name table, bool is_of_client);
// The session has ended a statement, or its connection.
void system_tables_look_for_unlock(const void *session, bool has_ended);
// Whether wsrep_mode has REPLICATE_ARIA only for that reason.
bool system_tables_make_aria_replicate(void);
// Whether the operator's wsrep_mode has the server replicate writes to Aria tables, or to MyISAM tables.
bool system_tables_mode_has_aria(void);
bool system_tables_mode_has_myisam(void);

#endif
