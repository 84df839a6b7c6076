// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

// The variables of a session that travel with its DDL. The server says which ones it has, also those of plugins and components.
#ifndef CARILLON_MYSQL_OWN_VARIABLES_H
#define CARILLON_MYSQL_OWN_VARIABLES_H

#include "sql.h"

// Adds the name and the value of each, as names_add does, for the session with that id in the process list. A value that is NULL is empty.
bool own_variables_read(struct sql *sql, uint32_t session_id, struct text *pairs);

#endif
