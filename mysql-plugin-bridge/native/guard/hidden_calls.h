// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

// A write that travels as text also runs the triggers, defaults, views and routines behind it on every node.
#ifndef CARILLON_GUARD_HIDDEN_CALLS_H
#define CARILLON_GUARD_HIDDEN_CALLS_H

#include "base/lexer.h"

// Whether one of those may give other values on each node. The calling session has opened the statement's tables. `database` is its own.
bool hidden_calls_vary(const struct statement *statement, const char *database);
// Whether such a text names one of the calling session's temporary tables.
bool hidden_calls_use_temporary_table(const struct statement *statement, const char *database);

#endif
