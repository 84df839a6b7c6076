// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

// The position of a server that was not told any.
#ifndef CARILLON_RECOVERY_H
#define CARILLON_RECOVERY_H

struct provider;

// Finds where the data of this server is, if nobody has told it and the last end left it open.
void recovery_find(struct provider *p);

#endif
