// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

// Who has sent a write set, and when. Only carillon log reads it; the layout is in docs/internals/formats.md.
#ifndef CARILLON_AUTHOR_H
#define CARILLON_AUTHOR_H

#include "write_set.h"

struct author {
    wsrep_buf_t user; // these two name the account
    wsrep_buf_t host;
    wsrep_buf_t address; // empty for a client at the Unix socket
};

// Makes the author the write set's annotation. Without memory the write set has none, which is no reason to fail a commit.
void author_annotate(struct write_set *ws, const struct author *author);

#endif
