// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

// The outcomes of DDL that the server's data has, and that this node has not compared yet. The file carillon.outcomes in the data directory
// keeps them over a crash of the server. docs/internals/formats.md has the layout.
#ifndef CARILLON_UNCOMPARED_H
#define CARILLON_UNCOMPARED_H

#include "base/frames.h"
#include "outcomes.h"

// As the body of the frame OUTCOME.
void own_outcome_put(struct frame_out *out, const struct own_outcome *own);

// Reads the file, unless this process has written it.
void uncompared_load(struct provider *p);
void uncompared_add(struct provider *p, const wsrep_uuid_t *history, const struct own_outcome *own);
void uncompared_remove(struct provider *p, int64_t seqno);
// A snapshot replaces the data.
void uncompared_forget(struct provider *p);

// To go through them: copy the records, and call uncompared_next until it returns false. `own` points into the copy.
void uncompared_copy(struct provider *p, struct text *records);
struct frame_in uncompared_records(const struct text *records);
bool uncompared_next(struct frame_in *in, wsrep_uuid_t *history, struct own_outcome *own);

#endif
