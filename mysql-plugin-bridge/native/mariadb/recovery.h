// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

// The position of a server that was not told any.
#ifndef CARILLON_RECOVERY_H
#define CARILLON_RECOVERY_H

#include <stdbool.h>

struct provider;

// Finds where the data of this server is, if nobody has told it and the last end left it open.
void recovery_find(struct provider *p);
// Whether the server has started on data of a cluster that no shutdown had closed.
bool recovery_follows_crash(void);

#endif
