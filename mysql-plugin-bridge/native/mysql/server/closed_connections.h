// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

// The clients' connections that the plugin has closed lately. An endpoint goes on with such a session, but not with one that somebody has
// ended by KILL, and at the connection itself the two look alike.
#ifndef CARILLON_MYSQL_CLOSED_CONNECTIONS_H
#define CARILLON_MYSQL_CLOSED_CONNECTIONS_H

#include "sql.h"

// The value of a status variable has at most 1024 characters.
enum { CLOSED_CONNECTIONS_MAX = 90, CLOSED_CONNECTIONS_TEXT_BYTES = CLOSED_CONNECTIONS_MAX * 11 + 1 };

// False: `sql` has the error.
bool closed_connections_close(struct sql *sql, uint32_t thread_id);
// Their ids with commas between them, the latest first.
void closed_connections_list(char text[CLOSED_CONNECTIONS_TEXT_BYTES]);

#endif
