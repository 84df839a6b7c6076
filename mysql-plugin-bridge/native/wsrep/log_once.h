// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

// Keeps write sets that a node applies again after a crash out of a binary log that has them already (docs/internals/binary-log.md).
#ifndef CARILLON_LOG_ONCE_H
#define CARILLON_LOG_ONCE_H

#include "mariadb/binlog_tail.h"

#include <pthread.h>

struct event;

struct log_once {
    pthread_mutex_t lock; // for the reading of the tail, which does not change afterwards
    _Atomic bool is_read;
    _Atomic bool is_over; // the node has been synced
    _Atomic bool has_set_gtid;
    _Atomic bool has_warned;
    struct binlog_tail tail;
};

void log_once_init(struct log_once *once);
void log_once_destroy(struct log_once *once);
// The last seqno up to `seqno` that the binary log may have already, or -1. Such a write set is applied alone.
int64_t log_once_last_known(struct provider *p, int64_t seqno);
// The applier is about to apply such a write set. Returns whether its commit must log nothing.
bool log_once_begin(struct provider *p, const struct event *event);
// The applier has the turn with that write set.
void log_once_omit(struct provider *p);
// The server has returned from a write set, whether or not that was logged before.
void log_once_end(struct provider *p, const struct event *event);

#endif
