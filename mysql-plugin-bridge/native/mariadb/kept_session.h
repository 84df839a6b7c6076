// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

// A session within the server that serves one reading after the other for a moment. To open one costs more than the digest of a table,
// and a migration has hundreds of statements in a second.
#ifndef CARILLON_KEPT_SESSION_H
#define CARILLON_KEPT_SESSION_H

#include "local_query.h"

#include <stdint.h>

// As local_query_session. The work must leave the session's settings as they are. `globals` stands for the global settings that the session
// must have, so another number opens a new one.
bool kept_session_run(local_work *work, void *context, uint64_t globals);
// Returns when the session is closed. The server must not shut down its plugins before that.
void kept_session_end(void);

#endif
