// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

// An applier of MariaDB waits for its turn to commit with all its row locks, and InnoDB lets an earlier applier wait for those for ever.
// Certification orders write sets that share a key, but no key tells of a gap lock, or of a row that InnoDB only looks at. So the later
// applier gives way when the one that has the turn sleeps: it rolls back, and applies its write set again after all earlier ones.
#ifndef CARILLON_APPLIER_COMMIT_H
#define CARILLON_APPLIER_COMMIT_H

#include <stdbool.h>
#include <stdint.h>

struct applier;
struct provider;
struct remote;

// Before the server has appliers.
void applier_commit_init(void);
// The calling applier gives this write set to the server. NULL: the server has returned.
void applier_commit_follow(struct provider *p, struct applier *applier, struct remote *remote);
// Waits until all before `seqno` have committed. False: the calling applier gives way, and the server must roll back.
bool applier_commit_await_turn(struct provider *p, int64_t seqno);
// Write sets that meet once mostly meet again. So for a moment after one has given way, each begins only in its turn.
bool appliers_work_alone(void);

#endif
