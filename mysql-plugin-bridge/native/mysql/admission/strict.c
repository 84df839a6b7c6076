// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

#include "strict.h"

#include "mysql/server/settings.h"

#include <stdarg.h>
#include <stdio.h>

enum { MESSAGE_BYTES = 470 };

static void warn(const char *message) {
    if (settings.strict_mode != STRICT_OFF) {
        server.warn(server.current_thread(), SEVERITY_WARNING, ER_NOT_SUPPORTED_YET, message);
    }
}

bool strict_allows(const char *format, ...) {
    char message[MESSAGE_BYTES];
    va_list arguments;
    va_start(arguments, format);
    vsnprintf(message, sizeof message, format, arguments);
    va_end(arguments);
    if (settings.strict_mode == STRICT_ENFORCING) {
        server_raise(ER_NOT_SUPPORTED_YET, "%s (wsrep_strict_mode=ENFORCING)", message);
        return false;
    }
    warn(message);
    return true;
}

void strict_warn(const char *format, ...) {
    char message[MESSAGE_BYTES];
    va_list arguments;
    va_start(arguments, format);
    vsnprintf(message, sizeof message, format, arguments);
    va_end(arguments);
    warn(message);
}
