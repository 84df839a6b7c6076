// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

// Finds the state of MariaDB's replication channels, for status and metrics. The plugin for MySQL knows the state of its channels itself.
#ifndef CARILLON_CHANNEL_WATCH_H
#define CARILLON_CHANNEL_WATCH_H

#include <pthread.h>
#include <stdbool.h>
#include <stdint.h>

struct provider;

struct channel_watch {
    pthread_t thread;
    bool started; // written by the session's reader
    _Atomic uint32_t stop;
};

void channel_watch_begin(struct provider *p);
// After the session's reader has ended.
void channel_watch_stop(struct provider *p);

#endif
