// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

// Keeps a worker of a parallel replica from waiting forever after the server has forgotten its kill.
#ifndef CARILLON_REPLICA_EVENTS_H
#define CARILLON_REPLICA_EVENTS_H

void replica_events_init(void);

#endif
