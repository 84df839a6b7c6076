// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

#ifndef CARILLON_SYSTEM_ZONE_H
#define CARILLON_SYSTEM_ZONE_H

#include <stddef.h>
#include <stdint.h>

// A number that two machines share if their local time is the same. It is 0 for UTC.
uint64_t system_zone_id(void);
// The same for a value of the variable time_zone, which may be SYSTEM.
uint64_t system_zone_id_of_name(const char *name, size_t length);

#endif
