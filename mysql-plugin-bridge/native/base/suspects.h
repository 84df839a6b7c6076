// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

// The tables that the scrub is to compare first (docs/internals/scrub.md). They wait here until the sidecar has heard of them.
#ifndef CARILLON_SUSPECTS_H
#define CARILLON_SUSPECTS_H

#include <stddef.h>

struct frame_out;

// The numbers are those of the frame SUSPECTS.
enum suspicion { SUSPICION_DDL = 0, SUSPICION_UNREPLICATED_WRITE = 1 };

// `table` is empty for a whole database, and `database` is empty if only the name of a written table is known. The database mysql also
// stands for the accounts and for all stored programs. A suspect is dropped if too many wait; the scrub's next round still compares it.
void suspects_add(enum suspicion why, const char *database, const char *table);
// Adds the waiting suspects to a frame, and returns how many bytes that were. Only one thread calls this function and the next.
size_t suspects_put(struct frame_out *out);
// The frame with those bytes was sent.
void suspects_remove(size_t length);

#endif
