// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

// A KILL that meets a commit.
#ifndef CARILLON_POSTPONED_KILL_H
#define CARILLON_POSTPONED_KILL_H

#include <stdbool.h>

// The calling thread has committed, and the server releases its transaction. A kill that had to wait for the commit takes effect now.
// If the commit is that of the client's own statement, KILL QUERY has come too late, and is dropped.
void postponed_kill_restore(bool is_client_statement);

#endif
