// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

// Lets a thread kill its own statement or session, with an error of its choice. The server's function for that is inline, and a server that
// is built with link-time optimisation does not export it.
#ifndef CARILLON_GUARD_OWN_KILL_H
#define CARILLON_GUARD_OWN_KILL_H

#include <stdbool.h>

enum kill_level { KILL_QUERY = 4, KILL_CONNECTION = 12 };
enum { ER_CONNECTION_KILLED = 1927 };

// Once, before any kill. False: this server keeps a session's kill otherwise than expected.
bool own_kill_prepare(void);
// A stronger kill stays. With `error` 0 the client gets the server's usual error. The server keeps 255 bytes of the message.
void own_kill(void *session, enum kill_level level, int error, const char *message);
// For a kill of any session that follows. The caller holds the lock of that session's kill.
void own_kill_name_error(void *session, int error, const char *message);

#endif
