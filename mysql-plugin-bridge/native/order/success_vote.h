// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

// The vote by which the origin of a write set learns that members of release 1.0.0 will not skip it.
#ifndef CARILLON_SUCCESS_VOTE_H
#define CARILLON_SUCCESS_VOTE_H

#include <stdbool.h>
#include <stdint.h>

struct provider;

// The server has committed `seqno`. Votes for success, and waits until the group has decided so. False: this node has lost a vote, or
// `gives_up` has said true. A sidecar that is too old for such a vote is not asked, and the result is true.
bool success_vote(struct provider *p, int64_t seqno, bool (*gives_up)(void));
// For the reader's thread.
void success_vote_agreed(struct provider *p, int64_t seqno);

#endif
