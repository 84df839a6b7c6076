// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

#include "strict.h"

#include "own_kill.h"
#include "server.h"

#include <stdarg.h>
#include <stdio.h>

enum { ER_NOT_SUPPORTED_YET = 1235, MESSAGE_BYTES = 512 };

// Clients and endpoints tell a refusal from an unknown outcome by these words.
#define REFUSED "Carillon refuses this: "

_Atomic uint64_t strict_refusals;

static bool only_warns(const struct provider *p, void *session, const char *reason) {
    const enum strictness strictness = p->options.strictness;
    if (strictness == STRICTNESS_PERMISSIVE) {
        mariadb.warn(session, LEVEL_WARNING, ER_NOT_SUPPORTED_YET, reason);
    }
    return strictness != STRICTNESS_ENFORCING;
}

void strict_refuse(const char *reason) {
    strict_refusals++;
    mariadb.raise_error(ER_ERROR_DURING_COMMIT, REFUSED "%s", 0, reason);
}

bool strict_allows_sending(const struct provider *p, void *session, const char *reason) {
    const bool allows = only_warns(p, session, reason);
    if (!allows) {
        strict_refuse(reason);
    }
    return allows;
}

bool strict_allows_write(const struct provider *p, void *session, const char *format, ...) {
    char message[MESSAGE_BYTES] = REFUSED;
    char *reason = message + sizeof REFUSED - 1;
    va_list arguments;
    va_start(arguments, format);
    vsnprintf(reason, sizeof message - sizeof REFUSED, format, arguments);
    va_end(arguments);
    const bool allows = only_warns(p, session, reason);
    if (!allows) {
        strict_refusals++;
        own_kill(session, KILL_QUERY, ER_NOT_SUPPORTED_YET, message);
    }
    return allows;
}
