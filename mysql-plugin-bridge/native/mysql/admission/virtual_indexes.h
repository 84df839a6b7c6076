// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

// A write under the session's own time zone or similar variable can damage an index on a virtual value that depends on it, and then crash
// the server. No rollback repairs the index, so such a write is refused before it begins.
#ifndef CARILLON_MYSQL_VIRTUAL_INDEXES_H
#define CARILLON_MYSQL_VIRTUAL_INDEXES_H

#include "mysql/server/server.h"

// False: the client has its error.
bool virtual_indexes_allow(THD *thread, const struct observed *observed);

#endif
