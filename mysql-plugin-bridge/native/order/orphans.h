// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

// This node's own write sets whose clients have gone away or given way.
#ifndef CARILLON_ORPHANS_H
#define CARILLON_ORPHANS_H

#include "base/wsrep_abi.h"

struct event;
struct orphan;
struct provider;
struct write_set;

// What an applier makes of an own write set that has no client any more; its data are the event's then. NULL: memory ran out.
struct event *own_event(struct write_set *ws, const wsrep_trx_meta_t *meta, uint32_t flags, bool conflict);
void orphan_verdict(struct provider *p, struct orphan *orphan, int64_t seqno, int64_t depends_on, bool conflict);
void post_rollback(struct provider *p, uint64_t trx_id, int64_t previous_seqno, wsrep_status_t *status);

// An attempt of the transaction has failed, and the server is not to know. The appliers pass its seqno. False: memory ran out.
struct trx;
bool give_place_back(struct provider *p, const struct trx *trx, int64_t seqno);

#endif
