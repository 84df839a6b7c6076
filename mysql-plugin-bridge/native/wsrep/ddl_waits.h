// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

// Clients and appliers that wait for a long DDL statement. Each function returns at once while there is none.
#ifndef CARILLON_DDL_WAITS_H
#define CARILLON_DDL_WAITS_H

#include "base/wsrep_abi.h"

struct event;
struct provider;
struct trx;

// Holds back a write set that would stop every node's order. OK: it may be sent. Otherwise it is what certify returns.
wsrep_status_t ddl_hold_back(struct provider *p, struct trx *trx, uint32_t flags);
// A client's ordered write set waits unless it may pass. False: the client was aborted, or must give way.
bool ddl_await_as_client(struct provider *p, struct trx *trx);
// The same for a replay, which has no locks and cannot be aborted.
void ddl_await_for_replay(struct provider *p, struct trx *trx);
// The same for an applier, once everything is applied that the write set depends on.
void ddl_await_as_applier(struct provider *p, const struct event *event);
// Whether such an applier would wait.
bool ddl_stops(struct provider *p, const struct event *event);
// Waits until no statement is open.
void ddl_await_end(struct provider *p);
// The client of the statement `seqno` waits for the release, if that was promised. Without a release its connection ends.
void ddl_await_release(struct provider *p, int64_t seqno, uint64_t connection);

#endif
