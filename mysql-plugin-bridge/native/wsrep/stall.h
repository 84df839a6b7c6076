// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

// The check for stalls: the server has write sets, and commits none. It knows no causes, and asks only whether the order moves and whether
// the thread that has the turn works. It has a thread of its own that never calls the server (docs/internals/stalls.md).
#ifndef CARILLON_STALL_H
#define CARILLON_STALL_H

#include <pthread.h>
#include <stdatomic.h>
#include <stdbool.h>
#include <stdint.h>

struct provider;

struct stall_check {
    pthread_t thread;
    _Atomic bool is_started;
    _Atomic uint32_t stops;
};

// For each thread that begins to apply; the first one starts the check.
void stall_check_start(struct provider *p);
// When no such thread can begin any more.
void stall_check_stop(struct provider *p);

#endif
