// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

#include "short_uuids.h"

#include "base/provider.h"
#include "base/symbols.h"

#include <time.h>

enum { NUMBER_SHIFT = 56, SECONDS_SHIFT = 24, NUMBERS = 255 };

#define COUNT_BITS ((UINT64_C(1) << NUMBER_SHIFT) - 1)

// No server draws a value in each of these fractions of a second, so its count stays behind its clock.
static uint64_t count_of_now(void) {
    struct timespec now;
    clock_gettime(CLOCK_REALTIME, &now);
    return (((uint64_t)now.tv_sec << SECONDS_SHIFT) + ((uint64_t)now.tv_nsec << SECONDS_SHIFT) / SECOND) & COUNT_BITS;
}

// Another member may have had this place in an earlier view. So the count jumps to the present, which is beyond that member's values.
void short_uuids_follow(const wsrep_view_info_t *view) {
    uint64_t *next = symbol_address(SYMBOL_UUID_VALUE);
    pthread_mutex_t *lock = symbol_address(has_plugin() ? SYMBOL_LOCK_UUID_GENERATOR : SYMBOL_LOCK_SHORT_UUID_GENERATOR);
    if (!next || !lock || view->my_idx < 0) {
        return;
    }
    const uint64_t number = (uint64_t)view->my_idx % NUMBERS + 1;
    pthread_mutex_lock(lock);
    const uint64_t count = *next & COUNT_BITS;
    const uint64_t now = count_of_now();
    *next = number << NUMBER_SHIFT | (count > now ? count : now);
    pthread_mutex_unlock(lock);
}
