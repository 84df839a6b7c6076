// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

// The server ends a wait for a metadata lock after a second if the session has no client, unless that is one of its own threads. So DDL
// whose client has disconnected would fail on its origin alone.
#ifndef CARILLON_GUARD_ABSENT_CLIENT_H
#define CARILLON_GUARD_ABSENT_CLIENT_H

#include <stdbool.h>

// Kinds of thread. Of all the server's own, only this one stays in the process list of its account.
enum { CLIENT = 0, EVENT_WORKER = 16 };

// Where the session keeps its kind of thread. NULL: that is not known.
int *absent_client_kind(void *session);
// Lets the session wait without a client. False: it could do that already, or cannot be made to.
bool absent_client_allow(void *session);
// Undoes a call that has returned true.
void absent_client_forbid(void *session);

#endif
