// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

// A client's write set stands for its locks, too, and is sent again if only a probe has failed: docs/internals/locks.md.
#ifndef CARILLON_LOCKED_COMMIT_H
#define CARILLON_LOCKED_COMMIT_H

#include "base/wsrep_abi.h"

struct provider;
struct trx;

struct lock_attempts {
    int count;
    uint32_t notes;
    int64_t claims_since; // the seqno of its first attempt with a claim
};

// The write set has all its keys. False: memory ran out.
bool locked_commit_begin(struct trx *trx, struct lock_attempts *attempts);
// Call it before each attempt. OK: the write set may be sent.
wsrep_status_t locked_commit_prepare(struct provider *p, struct trx *trx, struct lock_attempts *attempts);
// The last attempt has its verdict.
void locked_commit_end(const struct trx *trx);

#endif
