// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

// Reads the sidecar's frames.
#ifndef CARILLON_READER_H
#define CARILLON_READER_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

struct provider;

// Acts upon a whole frame; false: the session must end, `reason` says why.
bool dispatch(struct provider *p, const uint8_t *frame, size_t length, char *reason, size_t reason_size);
// Reads and acts until the connection ends; the reason says why. `filled` bytes are in the buffer already.
void session_read(struct provider *p, int fd, size_t filled, char *reason, size_t reason_size);

#endif
