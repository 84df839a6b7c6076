// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

// The thread that asks the server who is in the way of the appliers. It aborts a session that waits for a lock itself, and disconnects a
// client that neither writes nor commits within a second.
#ifndef CARILLON_MYSQL_LOCK_WATCH_H
#define CARILLON_MYSQL_LOCK_WATCH_H

#include <stdbool.h>

bool lock_watch_start(void);
void lock_watch_stop(void);

#endif
