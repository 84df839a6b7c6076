// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

// The server keeps a copy of the provider's options in its variables. This part updates the copy after `carillon set`.
#ifndef CARILLON_OPTION_DISPLAY_H
#define CARILLON_OPTION_DISPLAY_H

#include <pthread.h>
#include <stdbool.h>
#include <stdint.h>

struct provider;

struct option_display {
    pthread_mutex_t lock;
    pthread_cond_t changed;
    pthread_t thread;
    bool started;
    bool stop;
    bool is_busy;      // a statement runs in the server
    char *changes;     // that the server does not show yet; NULL: none
    uint64_t latest;   // id of the latest OPTIONS_CHANGED
    bool is_answered;  // that frame has its OPTIONS_TAKEN
};

void option_display_init(struct option_display *display);
// After option_display_stop.
void option_display_destroy(struct option_display *display);
// Waits for a statement that runs in the server, which may shut down next.
void option_display_settle(struct provider *p);
void option_display_stop(struct provider *p);

#endif
