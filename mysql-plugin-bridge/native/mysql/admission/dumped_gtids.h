// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

// The dump of a server with GTIDs turns sql_log_bin off, and then sets gtid_purged. A node's GTIDs are its position and must stay, so that
// statement only gets a warning. A node with a channel refuses it, since the channel would get the dump's transactions once more.
#ifndef CARILLON_MYSQL_DUMPED_GTIDS_H
#define CARILLON_MYSQL_DUMPED_GTIDS_H

#include "mysql/server/server.h"

// Before the server parses the session's statement.
void dumped_gtids_disregard(THD *thread);

#endif
