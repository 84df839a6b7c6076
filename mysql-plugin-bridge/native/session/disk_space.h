// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

// The room on a node's disks.
#ifndef CARILLON_DISK_SPACE_H
#define CARILLON_DISK_SPACE_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

// False: the state directory takes nothing, and `reason` says why.
bool room_for_state(const char *dir, char *reason, size_t size);

// What can still be written there; the most if that cannot be told.
uint64_t disk_free_bytes(const char *dir);

#endif
