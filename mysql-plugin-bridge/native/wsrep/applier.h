// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

// A recv thread gives a write set to the server, once everything that it depends on is applied.
#ifndef CARILLON_APPLIER_H
#define CARILLON_APPLIER_H

#include "base/wsrep_abi.h"

struct applier;
struct event;
struct provider;

// The calling recv thread, as the watch knows it.
struct applier *applier_of_thread(void);
// Applies a write set. If the server cannot, this node votes on it and leaves.
void apply_or_fail(struct provider *p, struct event *event, void *recv_ctx);
// The same for a DDL statement whose place in the order was left before a crash.
void apply_again(struct provider *p, const struct event *ddl, void *recv_ctx);
// Applies a batch whose dependencies are applied. False: the server has none of its members, which keep their places in the order.
bool apply_batch(struct provider *p, const struct event *batch, void *recv_ctx);
// Of a recv thread: waits until everything up to `need` is applied, and applies what clients gave up of it.
void applier_await(struct provider *p, int64_t need, void *recv_ctx);

#endif
