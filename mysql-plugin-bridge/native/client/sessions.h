// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

// What each kind of server tells this folder of its sessions. The session's own thread calls these.
#ifndef CARILLON_SESSIONS_H
#define CARILLON_SESSIONS_H

#include "base/lexer.h"

// False: the statement has its error.
bool session_statement_begins(void *session, const struct statement *statement);
void session_statement_ends(void *session, bool has_failed);
// The server has released the session's locks, since it was reset or has another user.
void session_was_reset(void *session);
void session_disconnects(void *session);
// The server releases its plugins for audits. It does so when a session ends, and for a connection at other times, too.
void session_is_released(void *session);

#endif
