// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

// A recv thread has the server receive a snapshot, or give one.
#ifndef CARILLON_SST_H
#define CARILLON_SST_H

#include "base/wsrep_abi.h"

struct event;
struct provider;

wsrep_status_t sst_request(struct provider *p, struct event *event);
void sst_donate(struct provider *p, struct event *event, void *recv_ctx);

#endif
