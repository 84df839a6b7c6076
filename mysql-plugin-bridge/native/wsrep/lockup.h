// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

// Ends a wait of the write set whose turn it is for a metadata lock of a client.
#ifndef CARILLON_LOCKUP_H
#define CARILLON_LOCKUP_H

#include <stdbool.h>

struct provider;

// Under watch.lock. False, once: nobody gives way, and the node is to leave.
bool lockup_look(struct provider *p);
// Waits for the socket, so under no lock.
void lockup_leave(struct provider *p);

#endif
