// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

// The server ends a deadlock of metadata locks by failing the session with the least weight. LOCK TABLES weighs as much as DDL, and more
// than an applier's rows. What has its place in the order must not fail on one node alone, so it gets more weight than any client.
#ifndef CARILLON_GUARD_DEADLOCK_WEIGHT_H
#define CARILLON_GUARD_DEADLOCK_WEIGHT_H

void deadlock_weight_raise(void *session);
void deadlock_weight_reset(void *session);

#endif
