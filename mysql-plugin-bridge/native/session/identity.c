// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

#include "identity.h"

#include "base/frames.h"
#include "base/park.h"
#include "session.h"

#include <string.h>
#include <sys/random.h>
#include <time.h>
#include <unistd.h>

// RFC 9562, version 7: grows with time. Views list members by id, so whoever came first is first.
void session_new_id(struct session *session) {
    uint8_t id[16];
    if (getrandom(id, sizeof id, 0) != (ssize_t)sizeof id) {
        const uint64_t seed[2] = {(uint64_t)now_ns(), (uint64_t)getpid()};
        memcpy(id, seed, sizeof id);
    }
    struct timespec wall;
    clock_gettime(CLOCK_REALTIME, &wall);
    const uint64_t wall_ms = (uint64_t)wall.tv_sec * 1000 + (uint64_t)wall.tv_nsec / 1000000;
    for (int i = 0; i < 6; i++) {
        id[i] = (uint8_t)(wall_ms >> (40 - 8 * i));
    }
    id[6] = (uint8_t)((id[6] & 0x0f) | 0x70);
    id[8] = (uint8_t)((id[8] & 0x3f) | 0x80);
    atomic_store(&session->id[0], get_u64(id));
    atomic_store(&session->id[1], get_u64(id + 8));
}

// In halves: a client that commits while the server connects anew gets no seqno, whatever the id says.
wsrep_uuid_t session_id(const struct session *session) {
    wsrep_uuid_t id;
    put_u64(id.data, atomic_load_explicit(&session->id[0], memory_order_relaxed));
    put_u64(id.data + 8, atomic_load_explicit(&session->id[1], memory_order_relaxed));
    return id;
}
