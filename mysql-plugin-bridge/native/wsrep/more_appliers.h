// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

// Gives MariaDB more appliers where its commits wait for the disk (docs/internals/speed.md, "Appliers").
#ifndef CARILLON_MORE_APPLIERS_H
#define CARILLON_MORE_APPLIERS_H

#include <stdbool.h>
#include <stdint.h>

struct provider;

// Zeroed at first. Only the watch's thread uses it.
struct more_appliers {
    long setting;      // wsrep_slave_threads at the last look
    bool stays_single; // an operator has chosen that value, which is 1
    long surplus;      // of appliers beyond the number that a SET GLOBAL waits for
    int64_t next_look;
};

// It may ask the server, so the caller holds no lock.
void more_appliers_look(struct provider *p, struct more_appliers *more);

#endif
