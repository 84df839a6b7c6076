// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

// Tells the sidecar, for people, what a transaction had written that lost to another one: docs/internals/formats.md, LOST.
#ifndef CARILLON_CONFLICTS_H
#define CARILLON_CONFLICTS_H

#include <stdint.h>

struct provider;
struct trx;

// A transaction is over: the sidecar hears if it lost to another one. Its client's thread; does not wait.
void conflict_tell(struct provider *p, struct trx *trx);
// Of a transaction that has locks and no keys: it gives way to `winner`.
void conflict_tell_reader(struct provider *p, uint64_t trx_id, int64_t winner);

#endif
