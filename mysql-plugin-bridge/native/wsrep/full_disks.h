// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

// Refuses a write set for which the cluster's disks have no room, unless it is needed to make room (docs/internals/log.md).
#ifndef CARILLON_FULL_DISKS_H
#define CARILLON_FULL_DISKS_H

#include <stdbool.h>
#include <stdint.h>

struct write_set;

enum { ERROR_DISKS_FULL = 1180 }; // MariaDB replaces any other error of a commit, except for a deadlock

// If it returns false, MariaDB's client has got the error.
bool full_disks_admit(const struct write_set *ws, uint32_t flags);
// The error for the calling thread's write set that was refused, once; else NULL. The plugin raises it.
const char *full_disks_take_refusal(void);

#endif
