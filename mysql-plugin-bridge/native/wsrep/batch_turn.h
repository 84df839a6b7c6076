// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

// What happens for batches while an applier has its turn in the commit order.
#ifndef CARILLON_BATCH_TURN_H
#define CARILLON_BATCH_TURN_H

#include <stdbool.h>

struct provider;
struct remote;

// Whether the options allow batches, and the server is proved to take them.
bool batches_are_on(struct provider *p);
// The applier has got its turn, with a batch or with one write set.
void batch_turn_begins(struct provider *p, struct remote *remote);
// The server leaves the commit order. Returns whether that was for a batch, which needs nothing more.
bool batch_turn_ends(struct provider *p, struct remote *remote, bool has_error);

#endif
