// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

#include "logged_definitions.h"

#include "mysql/server/settings.h"

// In SESSION_OWN_PRINTING, beside MODE_ANSI.
enum { WAS_VERBOSE = 1 };

static uint64_t *mode_of(THD *thread) { return (uint64_t *)server.session_place(server.variables[VARIABLE_SQL_MODE], thread); }

static bool *verbosity_of(THD *thread) { return (bool *)server.session_place(server.variables[VARIABLE_VERBOSE_DEFINITIONS], thread); }

// The modes that ANSI implies have bits of their own, and stay.
void logged_definitions_make_plain(THD *thread) {
    *session_value(thread, SESSION_OWN_PRINTING) |= (*mode_of(thread) & MODE_ANSI) | (*verbosity_of(thread) ? WAS_VERBOSE : 0);
    *mode_of(thread) &= ~MODE_ANSI;
    *verbosity_of(thread) = false;
}

void logged_definitions_restore(THD *thread) {
    uint64_t *own = session_value(thread, SESSION_OWN_PRINTING);
    if (*own) {
        *mode_of(thread) |= *own & MODE_ANSI;
        *verbosity_of(thread) |= *own & WAS_VERBOSE;
        *own = 0;
    }
}
