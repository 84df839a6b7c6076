// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

// What is said when a connection begins: docs/internals/formats.md, HELLO and WELCOME.
#ifndef CARILLON_GREET_H
#define CARILLON_GREET_H

#include <stddef.h>

struct provider;

enum greet_result { GREET_OK, GREET_AGAIN, GREET_REFUSED };

// Greets. On success the session is up, and `filled` bytes of what followed WELCOME are at the start of the buffer.
enum greet_result session_greet(struct provider *p, int fd, size_t *filled, char *reason, size_t reason_size);

#endif
