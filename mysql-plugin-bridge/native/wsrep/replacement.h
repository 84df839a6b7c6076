// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

// `carillon repair` has a node's data replaced by a snapshot of certain other nodes. The node leaves its group at once. A file in the data
// directory names those donors until the node is synced again, so the choice outlasts restarts and an interrupted snapshot.
#ifndef CARILLON_REPLACEMENT_H
#define CARILLON_REPLACEMENT_H

#include <stdbool.h>

struct provider;

// Carries out "snapshot DONORS", with the names as wsrep_sst_donor has them. False: the request is another one, or has had no effect.
bool replacement_request(struct provider *p, const char *request);
// The donors that a repair has chosen, from malloc; NULL if it has chosen none.
char *replacement_donors(struct provider *p);
// The node is synced.
void replacement_end(struct provider *p);

#endif
