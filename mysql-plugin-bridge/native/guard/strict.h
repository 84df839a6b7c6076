// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

// carillon.strict_mode: what becomes of a statement that the server can run, but that can make the nodes differ. A reason says why, and
// names the way round.
#ifndef CARILLON_GUARD_STRICT_H
#define CARILLON_GUARD_STRICT_H

#include "base/provider.h"

extern _Atomic uint64_t strict_refusals;

// For a statement or a commit that is about to be replicated. False: the client has the reason as error 1180, the only one that the server
// does not replace there.
bool strict_allows_sending(const struct provider *p, void *session, const char *reason);
// The same whatever the mode is.
void strict_refuse(const char *reason);
// For a statement that is about to run. The audit interface returns no result, so a refusal stops the statement, with error 1235. The
// server keeps 255 bytes of the text.
bool strict_allows_write(const struct provider *p, void *session, const char *format, ...) __attribute__((format(printf, 3, 4)));

#endif
