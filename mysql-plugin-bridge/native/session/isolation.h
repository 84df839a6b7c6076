// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

// The server's crash handler cuts the node off from its group: only atomics and shutdown(2) here.
#ifndef CARILLON_ISOLATION_H
#define CARILLON_ISOLATION_H

#include <stdbool.h>

struct provider;

int isolation_add(struct provider *p);
void isolation_remove(int slot);
void isolation_fd(int slot, int fd);
bool isolation_active(void);

#endif
