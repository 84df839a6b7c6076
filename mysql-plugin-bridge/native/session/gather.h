// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

// Group commit at the origin: small write sets that would wait for their turn anyway are held back, and leave with one system call. They
// then pass the sidecars together, which pay for each pass (docs/internals/speed.md).
#ifndef CARILLON_GATHER_H
#define CARILLON_GATHER_H

#include "session.h"

struct call;
struct provider;

// Sends the CERTIFY of a whole transaction like session_send, at once or together with others. The client whose write set is held first
// returns only when all have left.
enum send_result gather_send(struct provider *p, struct iovec *iov, int count, struct call *call);
// A verdict has come, or something was committed: sends what is held if the reason for that is gone. Never blocks.
void gather_review(struct provider *p);

#endif
