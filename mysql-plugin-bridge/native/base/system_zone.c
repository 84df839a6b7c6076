// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

#include "system_zone.h"

#include "lexer.h"

#include <pthread.h>
#include <time.h>

#define XXH_INLINE_ALL
#include <xxhash.h>

static uint64_t id;

// Zones have several names, and many share an abbreviation. So a zone is told by its offsets in each week from 1970 to 2037. They are
// read once, as the server does it.
static void read_offsets(void) {
    enum { WEEK = 7 * 24 * 3600 };
    for (time_t at = 0; at < INT32_MAX - WEEK; at += WEEK) {
        struct tm parts;
        const int64_t change[] = {at, localtime_r(&at, &parts) ? parts.tm_gmtoff : 0};
        id = change[1] ? XXH3_64bits_withSeed(change, sizeof change, id) : id;
    }
}

uint64_t system_zone_id(void) {
    static pthread_once_t once = PTHREAD_ONCE_INIT;
    pthread_once(&once, read_offsets);
    return id;
}

uint64_t system_zone_id_of_name(const char *name, size_t length) {
    const struct token token = {TOKEN_WORD, name, length};
    return token_is(token, "SYSTEM ") ? system_zone_id() : token_is(token, "+00:00 UTC ") ? 0 : XXH3_64bits(name, length);
}
