// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

// Tells the sidecar of write sets that the server could not apply.
#ifndef CARILLON_VOTES_H
#define CARILLON_VOTES_H

#include <stddef.h>
#include <stdint.h>

struct provider;

// The server goes on after the error, unless the sidecar stops it.
void vote(struct provider *p, int64_t seqno, const void *error, size_t length);
// Of an applier: why its write set has failed, for applier_gives_up.
void applier_keep_error(const char *format, ...) __attribute__((format(printf, 1, 2)));
// The server has not passed `seqno`, and stops there whatever the others have made of it.
void applier_gives_up(struct provider *p, int64_t seqno);
// The server's data is not the group's from `seqno` on. The node tells the others why, and its server does nothing more.
void node_differs(struct provider *p, int64_t seqno, const char *format, ...) __attribute__((format(printf, 3, 4)));
// The server has rolled back the transaction `seqno`, and its position has passed it. No commit is skipped, so the server stops.
void write_set_failed(struct provider *p, int64_t seqno, const char *error, size_t length);
// There is a primary component again.
void votes_again(struct provider *p);
void votes_forget(struct provider *p);

#endif
