// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

// GET_LOCK across the nodes: docs/internals/locks.md, "Named locks". A client first takes its server's own lock, and then the cluster's.
#ifndef CARILLON_NAMED_LOCKS_H
#define CARILLON_NAMED_LOCKS_H

#include "client.h"

// These are called by the session's own thread. `name` is a hash. WAIT_TIMED_OUT: a client of another node has the lock.
enum wait_end named_lock_take(struct provider *p, void *session, uint64_t name, int64_t deadline);
enum wait_end named_lock_look(struct provider *p, void *session, uint64_t name);
// The server has released the lock once, or all locks of the session.
void named_lock_release(void *session, uint64_t name);
void named_locks_release_all(void *session);
// The seqno after which the node must not have left the group if the session is to commit, or -1. False: it has lost its locks already.
bool named_locks_fence(void *session, int64_t *seqno);

// The other nodes may give this node's locks away, so their holders are disconnected. It does not block.
void named_locks_lose(struct provider *p);

#endif
