// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

// Starts the server's scheduler on the writer, and stops it on all other nodes (docs/internals/events.md).
#ifndef CARILLON_EVENT_SCHEDULER_H
#define CARILLON_EVENT_SCHEDULER_H

#include "base/provider.h"

// Keeps the server from starting its scheduler by itself. Call it before the server loads its events. False: that is impossible.
bool event_scheduler_take_switch(void);
// Call it after key_step_start, and before the provider describes its server to the sidecar.
void event_scheduler_start(struct provider *p);
void event_scheduler_follow(const wsrep_view_info_t *view);
// The server begins to apply at that position.
void event_scheduler_begin_at(const struct provider *p, const wsrep_gtid_t *position);
// Call it after the node has left, to spare its next start the ALTER EVENT for each enabled event.
void event_scheduler_leave_mark(struct provider *p);
// The calling thread is about to run the first statement of an event. This sets scheduler_run_is_refused.
void event_scheduler_judge_run(struct provider *p);
// Call it before the server frees its scheduler.
void event_scheduler_stop(const struct provider *p);

#endif
