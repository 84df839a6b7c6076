// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

// An origin's binary log gets no XID for a transaction with sql_log_bin=0, nor for one that has opened an Aria table. A recovery would roll
// such a transaction back, and commit later ones whose XIDs the log has. It therefore keeps its turn until InnoDB has its commit.
#ifndef CARILLON_UNLOGGED_COMMIT_H
#define CARILLON_UNLOGGED_COMMIT_H

#include <stdbool.h>
#include <stdint.h>

// Whether the server has a binary log that will lack the XID of the current session's transaction, which enters its turn.
bool commit_is_unlogged(int64_t seqno);
// After that session's commit, and before it gives back its turn.
void unlogged_commit_finish(void);

#endif
