// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

// Batches of a server that logs what it applies, and their proof (docs/internals/binary-log.md, "Batches"). Each applier has one commit
// at hand, to which these functions refer.
#ifndef CARILLON_LOGGED_BATCH_H
#define CARILLON_LOGGED_BATCH_H

#include "write_set/row_shapes.h"

#include <pthread.h>

struct event;
struct provider;

struct logged_batches {
    pthread_mutex_t lock; // of the shapes
    struct row_shapes shapes;
    _Atomic uint32_t confirmed; // single write sets whose events the provider has written, and has found in the file
    _Atomic bool has_said_difference;
};

void logged_batches_init(struct logged_batches *batches);
void logged_batches_destroy(struct logged_batches *batches);
// Whether the option allows them, and the server is proved to take them.
bool logged_batches_are_on(struct provider *p);

// Adds a member that commits. False: it must not be in this batch.
bool logged_batch_add(struct provider *p, const struct event *member);
// The applier has the turn, and the server commits those members.
void logged_batch_commit(void);
// The applier has the turn, and the server commits one write set that batch_admits. It may serve the proof.
void logged_batch_sample(struct provider *p, const struct event *event);
// The server has returned, or does not get the batch.
void logged_batch_end(struct provider *p);

#endif
