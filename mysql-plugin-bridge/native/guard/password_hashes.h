// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

#ifndef CARILLON_GUARD_PASSWORD_HASHES_H
#define CARILLON_GUARD_PASSWORD_HASHES_H

#include "base/lexer.h"

// Whether the statement gives a password as a hash, and this server is going to reject that because it cannot validate the password. It
// does so only after it has sent the statement, and appliers are exempt.
bool password_hashes_are_rejected(void *session, const struct statement *sent);

#endif
