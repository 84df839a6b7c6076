// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

// A thread that holds up the order says here that it waits on purpose, as for room on the disk. The node then does not count as stuck.
// Whoever waits so must have told the operator why, unless the wait is a part of DDL that ends by itself.
#ifndef CARILLON_INTENDED_WAIT_H
#define CARILLON_INTENDED_WAIT_H

#include <stdbool.h>

void intended_wait_begin(void);
void intended_wait_end(void);
bool intended_wait_is_on(void);

#endif
