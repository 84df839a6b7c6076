// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

// How large a write set the disks of the cluster can take, as the sidecar has said last. Without its word there is no limit.
#ifndef CARILLON_ROOM_H
#define CARILLON_ROOM_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

enum { ROOM_NODES_BYTES = 200 };

// `nodes` names those whose disks set the limits.
void room_hear(int64_t for_writes, int64_t for_deletes, const char *nodes, size_t nodes_length);
// Another sidecar takes over.
void room_forget(void);
// Whether the sidecar has said anything. One that has not does not know the frame RETRY.
bool room_is_known(void);
int64_t room_for_writes(void);
int64_t room_for_deletes(void);
void room_nodes(char nodes[ROOM_NODES_BYTES]);

#endif
