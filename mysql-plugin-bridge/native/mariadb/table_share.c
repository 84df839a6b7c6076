// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

#include "table_share.h"

#include <stdatomic.h>
#include <stdint.h>
#include <string.h>

enum { SHARE_WORDS = 128 };

// A share has the key "database 0 name 0", and behind it the two names, which point into that key. A temporary table's key is longer.
bool table_share_read_names(const void *share, const char **database, const char **name) {
    static _Atomic size_t found_at;
    for (size_t word = atomic_load_explicit(&found_at, memory_order_relaxed); word < SHARE_WORDS; word++) {
        struct {
            const char *at;
            size_t length;
        } key[3];
        memcpy(key, (void *const *)share + word, sizeof key);
        if (key[0].at && key[1].at == key[0].at && (uintptr_t)key[2].at == (uintptr_t)key[1].at + key[1].length + 1) {
            if (!atomic_load_explicit(&found_at, memory_order_relaxed)) {
                found_at = word;
            }
            *database = key[1].at;
            *name = key[2].at;
            return key[0].length == key[1].length + key[2].length + 2;
        }
    }
    return false;
}
