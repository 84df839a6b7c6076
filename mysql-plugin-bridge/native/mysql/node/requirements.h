// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

// What a server must be set to before it can be a node.
#ifndef CARILLON_MYSQL_REQUIREMENTS_H
#define CARILLON_MYSQL_REQUIREMENTS_H

#include "mysql/server/sql.h"

// False: the server shuts down, and its log says what to change.
bool requirements_hold(struct sql *sql);
// The same for data that is to become the group's.
bool requirements_hold_for_data(struct sql *sql);

#endif
