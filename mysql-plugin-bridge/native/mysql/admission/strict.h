// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

// wsrep_strict_mode: what becomes of a statement that the server can run, but that is not safe in a cluster.
#ifndef CARILLON_MYSQL_STRICT_H
#define CARILLON_MYSQL_STRICT_H

#include <stdbool.h>

// For what can make nodes differ or leave. The text says why, and names the way round. False: the client has it as its error.
bool strict_allows(const char *format, ...) __attribute__((format(printf, 1, 2)));
// For what does no such harm, but is not what the client may expect.
void strict_warn(const char *format, ...) __attribute__((format(printf, 1, 2)));

#endif
