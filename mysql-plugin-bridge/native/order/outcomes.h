// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

// Compares what a DDL statement did on this node with what it did on its origin (docs/internals/replication.md, "5. Outcomes").
#ifndef CARILLON_OUTCOMES_H
#define CARILLON_OUTCOMES_H

#include "base/text.h"
#include "base/wsrep_abi.h"
#include "write_set/binlog.h"

enum { OUTCOME_BYTES_MAX = 4096 };

struct provider;

struct own_outcome {
    int64_t seqno;
    bool has_failed;
    struct bytes bytes;    // 1 to OUTCOME_BYTES_MAX
    struct bytes of_group; // what outcome_of_group has given; empty: the sidecar is asked
};

enum settlement {
    OUTCOME_AGREES,
    OUTCOME_NOT_COMPARED, // a node of release 1.0.0 takes part, so the nodes vote on errors instead
    OUTCOME_POSTPONED,    // this node is in no primary view, and compares in the next one
    OUTCOME_DIFFERS       // this node has said why, and its server does nothing more
};

// Waits for the group's outcome of the statement, and compares. The origin's client may get an answer only after the first two results.
enum settlement outcome_settle(struct provider *p, const struct own_outcome *own);
// For an origin that has nothing to compare. It never waits. If the frame is lost, another node's outcome becomes the group's.
void outcome_offer(struct provider *p, const struct own_outcome *own);
// For an applier that is about to run the statement `seqno`: waits for the group's outcome, unless the statement is long or its origin is
// gone. False: there is none yet.
bool outcome_of_group(struct provider *p, int64_t seqno, struct text *outcome);
// The server has a primary view, and its data is at `position`. Compares what a crash or the loss of a view has left uncompared.
void outcomes_settle_postponed(struct provider *p, const wsrep_gtid_t *position);

#endif
