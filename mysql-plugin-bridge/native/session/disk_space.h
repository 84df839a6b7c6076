// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

// Whether a sidecar has room for its state.
#ifndef CARILLON_DISK_SPACE_H
#define CARILLON_DISK_SPACE_H

#include <stdbool.h>
#include <stddef.h>

// False: the state directory takes nothing, and `reason` says why.
bool room_for_state(const char *dir, char *reason, size_t size);

#endif
