// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

// UUID_SHORT() counts on from the server's id and the second of its start. Nodes often share both, so each gets its own first byte.
#ifndef CARILLON_SHORT_UUIDS_H
#define CARILLON_SHORT_UUIDS_H

#include "base/wsrep_abi.h"

// Call it with each primary view, before the server gets that.
void short_uuids_follow(const wsrep_view_info_t *view);

#endif
