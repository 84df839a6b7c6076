// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

#include "rollback_request.h"

#include "base/symbols.h"

#include <stdlib.h>
#include <string.h>

enum { SESSION_BYTES_MAX = 256 << 10 };

// The flag is the only byte that the server sets in a session of zeros.
bool rollback_is_requested(const void *session) {
    void (*request)(void *session, int is_whole);
    char *decoy = symbol_bind(&request, SYMBOL_MARK_TRANSACTION_TO_ROLLBACK) ? calloc(1, SESSION_BYTES_MAX) : NULL;
    if (!decoy) {
        return false;
    }
    request(decoy, 1);
    const char *flag = memchr(decoy, 1, SESSION_BYTES_MAX);
    const bool is_requested = flag && ((const char *)session)[flag - decoy];
    free(decoy);
    return is_requested;
}
