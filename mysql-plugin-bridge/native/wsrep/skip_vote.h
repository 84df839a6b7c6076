// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

// The vote on a write set that the plugin for stock MySQL cannot apply.
#ifndef CARILLON_SKIP_VOTE_H
#define CARILLON_SKIP_VOTE_H

#include <stdint.h>

struct provider;

enum skip_outcome {
    SKIP_AGREED,     // the group skips the write set, and this node goes on
    SKIP_UNDECIDED,  // the node leaves, or was outvoted
    SKIP_IMPOSSIBLE, // the sidecar is too old for such a vote, or the server's data is being replaced
};

// The server has rolled back `seqno`, and has everything before it. Votes for skipping that write set, and waits for the group's decision.
enum skip_outcome skip_vote(struct provider *p, int64_t seqno);

#endif
