// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

#include "room.h"

#include <pthread.h>
#include <stdatomic.h>
#include <stdio.h>

static struct {
    _Atomic bool is_known;
    _Atomic int64_t for_writes;
    _Atomic int64_t for_deletes;
    pthread_mutex_t lock; // for `nodes`; no other is taken under it
    char nodes[ROOM_NODES_BYTES];
} room = {.for_writes = INT64_MAX, .for_deletes = INT64_MAX, .lock = PTHREAD_MUTEX_INITIALIZER};

void room_hear(int64_t for_writes, int64_t for_deletes, const char *nodes, size_t nodes_length) {
    pthread_mutex_lock(&room.lock);
    snprintf(room.nodes, sizeof room.nodes, "%.*s", (int)(nodes_length < sizeof room.nodes ? nodes_length : sizeof room.nodes), nodes);
    pthread_mutex_unlock(&room.lock);
    room.for_writes = for_writes;
    room.for_deletes = for_deletes;
    room.is_known = true;
}

void room_forget(void) {
    room.is_known = false;
    room.for_writes = INT64_MAX;
    room.for_deletes = INT64_MAX;
}

bool room_is_known(void) { return room.is_known; }

int64_t room_for_writes(void) { return room.for_writes; }

int64_t room_for_deletes(void) { return room.for_deletes; }

void room_nodes(char nodes[ROOM_NODES_BYTES]) {
    pthread_mutex_lock(&room.lock);
    snprintf(nodes, ROOM_NODES_BYTES, "%s", room.nodes);
    pthread_mutex_unlock(&room.lock);
}
