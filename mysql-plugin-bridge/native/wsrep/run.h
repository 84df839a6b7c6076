// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

// An applier works off a run: as batches where the server takes them, and otherwise one by one (docs/internals/speed.md).
#ifndef CARILLON_RUN_H
#define CARILLON_RUN_H

struct event;
struct provider;

// Applies the write sets that are linked to `run`, and reports them to the feed as done. They stay the caller's.
void apply_run(struct provider *p, struct event *run, void *recv_ctx);

#endif
