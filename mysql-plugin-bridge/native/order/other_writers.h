// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

// What this node has heard of the other nodes' write sets and locks: docs/internals/locks.md.
#ifndef CARILLON_OTHER_WRITERS_H
#define CARILLON_OTHER_WRITERS_H

#include "base/wsrep_abi.h"
#include "write_set/tables.h"

// The reader has got a write set for which no client of this node waits, and has yet to count it as received.
void other_writers_note(int64_t seqno, uint32_t flags, bool commits, const wsrep_stid_t *origin, struct bytes names);
// A view ends all claims, and may begin another order.
void other_writers_note_view(int64_t seqno, bool begins_order);
// Whether none has committed after `seqno`, nor lately.
bool other_writers_are_idle(int64_t seqno, int64_t now);
// No later write set has had a marker on that table.
int64_t other_writers_latest_marker(struct table_name table);

// A transaction whose probes fail again and again claims its tables, and the other nodes hold back their commits to these. No verdict
// depends on that, so clocks may decide. A claim of level 1 lasts 50 ms at most, and each level doubles that.
// Tells whether a claim that was first made up to `seqno` has a table of `names`.
bool other_writers_claim(struct bytes names, int64_t seqno);
// Sleeps until `deadline`, or perhaps until a claim ends.
void other_writers_await_release(int64_t deadline);

#endif
