// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

#include "uuid.h"

#include <ctype.h>
#include <stdio.h>
#include <stdlib.h>

static bool has_dash_before(size_t byte) { return byte == 4 || byte == 6 || byte == 8 || byte == 10; }

void uuid_to_text(const wsrep_uuid_t *uuid, char text[UUID_TEXT_BYTES]) {
    for (size_t i = 0; i < sizeof uuid->data; i++) {
        text += sprintf(text, has_dash_before(i) ? "-%02x" : "%02x", uuid->data[i]);
    }
}

bool uuid_from_text(const char *text, wsrep_uuid_t *uuid) {
    for (size_t i = 0; i < sizeof uuid->data; i++, text += 2) {
        if ((has_dash_before(i) && *text++ != '-') || !isxdigit((unsigned char)text[0]) || !isxdigit((unsigned char)text[1])) {
            return false;
        }
        uuid->data[i] = (uint8_t)strtoul((char[]){text[0], text[1], 0}, NULL, 16);
    }
    return true;
}
