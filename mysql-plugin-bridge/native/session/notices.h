// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

// What only the server's process knows, and status or the choice of the writer needs: a backup's lock, the state of the replication
// channels, an interrupted `carillon alter`, and the protections that are off.
#ifndef CARILLON_NOTICES_H
#define CARILLON_NOTICES_H

#include <stdint.h>

struct provider;

// The numbers of both enumerations are those of the frame NOTICES.
enum backup_lock_kind {
    BACKUP_LOCK_NONE = 0,
    BACKUP_LOCK_METADATA = 1, // writes wait for a metadata lock, before they are replicated
    BACKUP_LOCK_PAUSE = 2,    // the server has paused the provider, so writes wait after they are replicated
    BACKUP_LOCK_FRAGILE = 3,  // a metadata lock that writes of another node would break
    BACKUP_LOCK_ALTER = 4     // the pause of `carillon alter`
};
enum replica_state { REPLICA_NONE = 0, REPLICA_STANDBY = 1, REPLICA_RUNNING = 2, REPLICA_CONNECTING = 3, REPLICA_STOPPED = 4 };

// It fits one atomic word. Clients know their connection by 32 bits, too.
struct backup_lock {
    enum backup_lock_kind kind;
    uint32_t connection; // 0 if the holder is no client
};

struct notices {
    _Atomic struct backup_lock pause;
    _Atomic struct backup_lock metadata_lock;
    _Atomic enum replica_state replica;
};

// Tells the sidecar, unless its socket is full. The frame is repeated with every report of the server's health.
void notices_send(struct provider *p, const struct notices *notices);
// Tells the sidecar what the scrub needs: the socket at which the server takes SQL, and the new suspects.
void notices_send_suspects(struct provider *p);
// Tells the sidecar what the guards of the other nodes need to know. Call it only while the server takes clients.
void notices_send_facts(struct provider *p);

#endif
