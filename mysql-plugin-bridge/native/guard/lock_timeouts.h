// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

// A statement can bring its own timeouts for locks: by NOWAIT, by WAIT n, or in SET STATEMENT. An applier would obey them, and fail where a
// client of its node has the table open. So the statement travels without them.
#ifndef CARILLON_GUARD_LOCK_TIMEOUTS_H
#define CARILLON_GUARD_LOCK_TIMEOUTS_H

#include "base/lexer.h"

// The server's defaults.
enum { METADATA_LOCK_SECONDS = 86400, ROW_LOCK_SECONDS = 50 };

// Adds the statement's text without its own timeouts.
void lock_timeouts_add_without(const struct statement *whole, struct text *to);

#endif
