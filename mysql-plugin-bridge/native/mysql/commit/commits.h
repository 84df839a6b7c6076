// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

// A client's commit: its write set goes to the group before the binary log has anything of it.
#ifndef CARILLON_MYSQL_COMMITS_H
#define CARILLON_MYSQL_COMMITS_H

#include "mysql/server/server.h"

int commits_before(struct observed *observed);
// Called by the thread that leads a group commit, for all in it.
int commits_after(struct observed *observed);
int commits_rolled_back(struct observed *observed);


#endif
