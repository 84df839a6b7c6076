// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

// An engine that has rolled a transaction back sets a flag in its session. The server has no function that reads this flag.
#ifndef CARILLON_ROLLBACK_REQUEST_H
#define CARILLON_ROLLBACK_REQUEST_H

#include <stdbool.h>

// False also if the flag cannot be found.
bool rollback_is_requested(const void *session);

#endif
