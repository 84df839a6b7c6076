// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

// What other nodes say goes from here into command lines of the server's: of wsrep_notify_cmd and of the snapshot scripts. Not all servers
// quote it as they should.
#include "shell.h"

#include "symbols.h"

#include <stdio.h>
#include <string.h>

// Also within quotes.
static bool is_live(char c) { return (unsigned char)c < ' ' || c == 0x7f || strchr("\"'`$\\", c) != NULL; }

static bool is_special(char c) { return is_live(c) || strchr(" ;&|<>(){}*?!#~", c) != NULL; }

// From these of its series on a server looks at names itself, and says so in its log; then they stay as they were typed.
bool shell_is_guarded(const char *version) {
    static const int guarded[][3] = {{10, 11, 18}, {11, 4, 12}, {11, 8, 8}, {12, 3, 2}};
    enum { SERIES = sizeof guarded / sizeof guarded[0] };
    int major, minor, patch;
    if (!version || sscanf(version, "%d.%d.%d", &major, &minor, &patch) != 3) {
        return false;
    }
    for (int i = 0; i < SERIES; i++) {
        if (major == guarded[i][0] && minor == guarded[i][1]) {
            return patch >= guarded[i][2];
        }
    }
    const int *last = guarded[SERIES - 1];
    return major > last[0] || (major == last[0] && minor > last[1]);
}

void shell_disarm(char *text) {
    if (shell_is_guarded(symbol_address(SYMBOL_SERVER_VERSION))) {
        return;
    }
    for (; *text; text++) {
        if (is_special(*text)) {
            *text = '_';
        }
    }
}

// Method, zero, and where to send to: ADDRESS, or AUTHORITY@ADDRESS with a name from a certificate, which may have blanks.
const char *shell_danger(const char *request, size_t length) {
    const char *end = request + length;
    const char *data = memchr(request, 0, length);
    const char *at = data ? memrchr(data, '@', (size_t)(end - data)) : NULL;
    for (const char *c = request; c < end; c++) {
        const bool in_authority = at && c > data && c < at;
        if (*c && (in_authority ? is_live(*c) : is_special(*c))) {
            return c;
        }
    }
    return NULL;
}
