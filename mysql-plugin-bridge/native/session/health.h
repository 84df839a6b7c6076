// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

// The server's health, for load balancers.
#ifndef CARILLON_HEALTH_H
#define CARILLON_HEALTH_H

#include "channel_watch.h"
#include "notices.h"

#include <pthread.h>
#include <stdbool.h>
#include <stdint.h>

struct provider;

struct health {
    pthread_t thread;
    bool started; // written by the session's reader
    _Atomic bool stop;
    _Atomic uint32_t wake; // counts what ends the pause between two frames
    struct notices notices;
    struct channel_watch channels;
};

// A sidecar that takes HEALTH is connected: it hears at once, and from then on four times a second.
void health_begin(struct provider *p);
// After the session's reader has ended.
void health_stop(struct provider *p);
// What the server shows of itself: bits of FRAME_HEALTH. `known` gets those that it does show.
uint32_t health_read(uint32_t *known);
bool health_shuts_down(void);

#endif
