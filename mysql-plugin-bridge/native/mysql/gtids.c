// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

#include "gtids.h"

#include <ctype.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

static bool has_dash_before(size_t byte) { return byte == 4 || byte == 6 || byte == 8 || byte == 10; }

void gtids_format_uuid(const wsrep_uuid_t *uuid, char text[UUID_TEXT_BYTES]) {
    for (size_t i = 0; i < sizeof uuid->data; i++) {
        text += sprintf(text, has_dash_before(i) ? "-%02x" : "%02x", uuid->data[i]);
    }
}

bool gtids_parse_uuid(const char *text, wsrep_uuid_t *uuid) {
    for (size_t i = 0; i < sizeof uuid->data; i++, text += 2) {
        if ((has_dash_before(i) && *text++ != '-') || !isxdigit((unsigned char)text[0]) || !isxdigit((unsigned char)text[1])) {
            return false;
        }
        uuid->data[i] = (uint8_t)strtoul((char[]){text[0], text[1], 0}, NULL, 16);
    }
    return true;
}

int64_t gtids_first_end(const char *set, const char *uuid) {
    const char *at = *uuid ? strstr(set, uuid) : NULL;
    if (!at || at[strlen(uuid)] != ':' || !isdigit((unsigned char)at[strlen(uuid) + 1])) {
        return WSREP_SEQNO_UNDEFINED;
    }
    char *end = NULL;
    const int64_t first = strtoll(at + strlen(uuid) + 1, &end, 10);
    return *end == '-' ? strtoll(end + 1, NULL, 10) : first;
}

void gtids_add_others(const char *set, const char *uuid, struct text *others) {
    text_add(others, "", 0);
    for (const char *at = set; *(at += strspn(at, ",\n ")); at += strcspn(at, ",")) {
        if (!*uuid || strncmp(at, uuid, strlen(uuid)) != 0) {
            text_format(others, "%s%.*s", others->length ? "," : "", (int)strcspn(at, ","), at);
        }
    }
}
