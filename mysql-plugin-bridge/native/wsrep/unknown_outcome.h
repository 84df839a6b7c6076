// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

// A client whose write may be committed or not. Both functions are called by the client's thread.
#ifndef CARILLON_UNKNOWN_OUTCOME_H
#define CARILLON_UNKNOWN_OUTCOME_H

#include "base/wsrep_abi.h"

struct provider;
struct trx;

bool client_can_end(void);
// Ends the connection of the calling thread, so that its client gets no answer.
void client_end(void);
// Its write set may be committed, or not. What certify returns.
wsrep_status_t client_outcome_unknown(struct provider *p, const struct trx *trx, uint32_t flags);

#endif
