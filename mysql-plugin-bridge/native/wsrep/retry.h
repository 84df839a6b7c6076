// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

// A write set that fails is tried again before its failure counts (docs/internals/replication.md, "Retries").
#ifndef CARILLON_RETRY_H
#define CARILLON_RETRY_H

#include "rivals.h"

#include <stdbool.h>
#include <stdint.h>

struct event;
struct provider;

// The tries of one write set, or the only try of a batch.
struct retry {
    struct provider *p;
    const struct event *event;
    uint32_t failures;
    bool is_of_node;   // the latest failure has a cause that can pass
    bool is_announced; // the log and the sidecar have heard that the applier waits
    uint32_t tries_alone; // before which the rivals were aborted
    enum rivals rivals;   // before the latest try
    bool has_met_rivals;
    int64_t first_failed_at;
    int64_t pause_ns;
    char reason[256];
};

// Lets MariaDB's failures come here. Without that they count at once.
void retry_init(void);
// The calling thread hands the write set of `retry` to the server; NULL: it has done so.
void retry_follow(struct retry *retry);
// The server has rolled back the calling thread's write set. True: it must leave no trace of it, since there will be another try.
bool retry_puts_off(unsigned error, const char *message);
// Tells whether that has happened to the calling thread's latest try.
bool retry_is_put_off(void);
// The calling thread's write set, if its failure would count in this try; else NULL.
const struct event *retry_without_rivals(void);
// Waits until the next try is due, and aborts the clients' transactions that could fail it. All earlier write sets must be applied.
void retry_pause(struct retry *retry);
// A fragment that fails takes its transaction with it, and gets no other try. So this waits until the data directory has room for it.
void retry_prepare(struct retry *retry, uint32_t flags);
// There are no more tries.
void retry_end(struct retry *retry, bool is_applied);

#endif
