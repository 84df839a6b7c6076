// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

// A client's statement at its place in the order. All other nodes run it, so nothing that concerns only this session may stop it.
#ifndef CARILLON_GUARD_OWN_STATEMENT_H
#define CARILLON_GUARD_OWN_STATEMENT_H

#include <stdbool.h>

void own_statement_begin(void *session);
// Does nothing unless the thread has begun one.
void own_statement_end(void *session);
// Whether any client of this node runs such a statement.
bool own_statement_is_running(void);

#endif
