// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

// The position that InnoDB recovers after a crash, while write sets pass a DDL statement (docs/internals/long-ddl.md, "The record").
#ifndef CARILLON_CHECKPOINT_H
#define CARILLON_CHECKPOINT_H

#include "base/wsrep_abi.h"

// From now on the server asks `may_write` before the calling thread writes a position. One thread at a time may have such a guard.
// False: that is not possible with this server.
bool checkpoint_guard(bool (*may_write)(void *argument), void *argument);
// Removes the calling thread's guard, if it has one.
void checkpoint_unguard(void);
// Writes the position of a DDL statement that has not ended. Nothing may commit meanwhile. False: InnoDB has another history.
bool checkpoint_advance(const wsrep_gtid_t *position);
// The seqno that InnoDB would recover if its redo log were flushed now; -1: it has none. Only after a guard has succeeded.
int64_t checkpoint_seqno(void);
// Has the engines write their redo logs to the disk, as far as their settings ask for it. False: they have failed.
bool checkpoint_flush(void);
// Takes the server's count of commits, which numbers its GTIDs, back to the one in the position.
void checkpoint_restore_count(void);
// Sets that count and its server id, in the position and in the server. It needs no guard, but nothing may commit meanwhile.
bool checkpoint_set_count(uint32_t server_id, uint64_t count);

#endif
