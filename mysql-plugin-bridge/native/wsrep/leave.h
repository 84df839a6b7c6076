// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

// A node that cannot go on leaves its group.
#ifndef CARILLON_LEAVE_H
#define CARILLON_LEAVE_H

#include <stdbool.h>

struct provider;

// Leaves the group, and says why. `sound`: the server's data are the group's.
void recv_give_up(struct provider *p, const char *reason, bool sound);

#endif
