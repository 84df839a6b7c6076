// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

// A recv thread gives views to the server.
#ifndef CARILLON_VIEWS_H
#define CARILLON_VIEWS_H

#include "base/wsrep_abi.h"

struct event;
struct provider;

wsrep_status_t views_handle(struct provider *p, struct event *event, void *recv_ctx);
// `seqno`: the last one that the server has; undefined where its state is not the group's any more.
wsrep_status_t views_final(struct provider *p, void *recv_ctx, int64_t seqno);

#endif
