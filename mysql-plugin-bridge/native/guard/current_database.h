// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

// Appliers read the default collation of a statement's current database, whereas a session remembers it from its last USE.
#ifndef CARILLON_GUARD_CURRENT_DATABASE_H
#define CARILLON_GUARD_CURRENT_DATABASE_H

#include <stdbool.h>

// The collation that the session remembers; empty if it has no current database.
const char *current_database_collation(void *session);
// False also if the database does not exist.
bool database_has_other_collation(const char *name, const char *collation);
// Whether ALTER DATABASE has changed the collation of the current database since.
bool current_database_is_stale(void *session);
// Makes the session read it anew. The server must not have begun to run the statement.
void current_database_refresh(void *session);

#endif
