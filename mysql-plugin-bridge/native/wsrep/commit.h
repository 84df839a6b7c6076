// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

// The commit order, and the end of a transaction.
#ifndef CARILLON_COMMIT_H
#define CARILLON_COMMIT_H

struct provider;
struct trx;

void trx_leave_order(struct provider *p, struct trx *trx);
// For a server that does not enter the commit order. Both end the transaction, which has its verdict. The first one says that the server
// has committed it. The second leaves its place in the order to an applier, who gets it like another node's write set.
void provider_committed(struct provider *p, struct trx *trx);
void provider_hand_over(struct provider *p, struct trx *trx);
// The server has committed the data, but not the seqno. An applier gets that like a write set without effect.
void provider_committed_without_seqno(struct provider *p, struct trx *trx);

#endif
