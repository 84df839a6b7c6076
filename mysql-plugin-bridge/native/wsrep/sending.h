// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

// A write set on its way to the group, and what becomes of it.
#ifndef CARILLON_SENDING_H
#define CARILLON_SENDING_H

#include "base/wsrep_abi.h"

struct provider;
struct trx;

// Sends the write set of `trx` and waits for its fate. OK: trx->call holds a verdict; else what certify returns, not ordered.
wsrep_status_t certify_send(struct provider *p, struct trx *trx, uint32_t flags);

#endif
