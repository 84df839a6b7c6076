// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

// UUID(), RAND() and their kin give other values on each node. While a thread runs DDL that has a seed, they give values that depend only
// on that seed and on the number of the call.
#ifndef CARILLON_GUARD_SEEDED_FUNCTIONS_H
#define CARILLON_GUARD_SEEDED_FUNCTIONS_H

#include <stdbool.h>
#include <stdint.h>

enum { SEED_DIGITS = 32 };

struct seed {
    char digits[SEED_DIGITS + 1];
    uint64_t microseconds; // since 1970, for the identifiers that hold a time
    bool covers_rand;      // RAND(n) needs no seed, and cannot be told from RAND() here
};

// Before the server runs statements. False: this server's functions cannot be seeded.
bool seeded_functions_install(void);
// These are for the calling thread.
void seeded_functions_begin(const struct seed *seed);
// UUID_SHORT() gives what `next` returns.
void seeded_functions_begin_numbers(uint64_t (*next)(void *context), void *context);
void seeded_functions_end(void);

#endif
