// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

// The server's tc.log, which can keep it from starting after a crash.
#ifndef CARILLON_COORDINATOR_H
#define CARILLON_COORDINATOR_H

struct provider;

// Removes the server's tc.log if nothing is in it that the server could read.
void coordinator_forget(struct provider *p);

#endif
