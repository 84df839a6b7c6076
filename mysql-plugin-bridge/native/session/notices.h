// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

// What only the server's process knows, and status or the choice of the writer needs: a backup's lock, the state of the replication
// channels, an interrupted `carillon alter`, the protections that are off, and a stall.
#ifndef CARILLON_NOTICES_H
#define CARILLON_NOTICES_H

#include <stdint.h>

struct provider;

// The numbers of these enumerations are those of the frame NOTICES.
enum backup_lock_kind {
    BACKUP_LOCK_NONE = 0,
    BACKUP_LOCK_METADATA = 1, // writes wait for a metadata lock, before they are replicated
    BACKUP_LOCK_PAUSE = 2,    // the server has paused the provider, so writes wait after they are replicated
    BACKUP_LOCK_FRAGILE = 3,  // a metadata lock that writes of another node would break
    BACKUP_LOCK_ALTER = 4     // the pause of `carillon alter`
};
enum replica_state { REPLICA_NONE = 0, REPLICA_STANDBY = 1, REPLICA_RUNNING = 2, REPLICA_CONNECTING = 3, REPLICA_STOPPED = 4 };
enum stall_kind {
    STALL_NONE = 0,
    STALL_WORKS = 1,  // no stall: a statement or a transaction takes long
    STALL_BACKUP = 2, // no stall: a write set waits for a backup's lock
    STALL_WAITS = 3,
    STALL_HANGS = 4 // for long, and no client's end would help
};

// Why the server commits nothing.
struct stall_notice {
    enum stall_kind kind;
    uint32_t seconds;
    uint32_t client; // that is in the way; 0: none
    char text[900];  // who waits for whom
};

// It fits one atomic word. Clients know their connection by 32 bits, too.
struct backup_lock {
    enum backup_lock_kind kind;
    uint32_t connection; // 0 if the holder is no client
};

struct notices {
    _Atomic struct backup_lock pause;
    _Atomic struct backup_lock metadata_lock;
    _Atomic enum replica_state replica;
    struct stall_notice stall; // only for notices.c
};

void notices_set_stall(struct notices *notices, const struct stall_notice *stall);
// Tells the sidecar, unless its socket is full. The frame is repeated with every report of the server's health.
void notices_send(struct provider *p, const struct notices *notices);
// Tells the sidecar what the scrub needs: the socket at which the server takes SQL, and the new suspects.
void notices_send_suspects(struct provider *p);
// Tells the sidecar what the guards of the other nodes need to know. Call it only while the server takes clients.
void notices_send_facts(struct provider *p);

#endif
