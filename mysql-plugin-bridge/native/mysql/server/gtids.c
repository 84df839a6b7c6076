// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

#include "gtids.h"

#include <ctype.h>
#include <stdlib.h>
#include <string.h>

int64_t gtids_first_end(const char *set, const char *uuid) {
    const char *at = *uuid ? strstr(set, uuid) : NULL;
    if (!at || at[strlen(uuid)] != ':' || !isdigit((unsigned char)at[strlen(uuid) + 1])) {
        return WSREP_SEQNO_UNDEFINED;
    }
    char *end = NULL;
    const int64_t first = strtoll(at + strlen(uuid) + 1, &end, 10);
    return *end == '-' ? strtoll(end + 1, NULL, 10) : first;
}

static void add_part(const char *set, const char *uuid, bool is_of_uuid, struct text *part) {
    text_add(part, "", 0);
    for (const char *at = set; *(at += strspn(at, ",\n ")); at += strcspn(at, ",")) {
        if ((*uuid && strncmp(at, uuid, strlen(uuid)) == 0) == is_of_uuid) {
            text_format(part, "%s%.*s", part->length ? "," : "", (int)strcspn(at, ","), at);
        }
    }
}

void gtids_add_others(const char *set, const char *uuid, struct text *others) { add_part(set, uuid, false, others); }

void gtids_add_of(const char *set, const char *uuid, struct text *found) { add_part(set, uuid, true, found); }
