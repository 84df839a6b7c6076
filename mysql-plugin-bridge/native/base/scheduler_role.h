// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

// What decides whether this server runs the scheduler's events (docs/internals/events.md). Any thread may use it.
#ifndef CARILLON_SCHEDULER_ROLE_H
#define CARILLON_SCHEDULER_ROLE_H

#include <stdbool.h>
#include <stdint.h>

// The values of event_scheduler. Only MariaDB has the last one, which stands for the value at the start.
enum { SCHEDULER_OFF, SCHEDULER_ON, SCHEDULER_DISABLED, SCHEDULER_ORIGINAL };

#define SCHEDULER_FACT "event_scheduler"

extern struct scheduler_role {
    _Atomic unsigned long shown; // event_scheduler, as clients set and see it
    _Atomic bool is_shared;      // all members of the latest primary view have each event with the same status
    _Atomic int64_t named_at;    // since when the group names this node to run the events; 0: it does not
    _Atomic uint32_t changes;
} scheduler_role;

// The calling thread was started for an event that is not this node's to run. It must change nothing, nor drop the event afterwards.
extern _Thread_local bool scheduler_run_is_refused;

#define SCHEDULER_REFUSAL "This node is no longer the writer, so it does not run the event"

// Call this after anything that may have changed one of these values.
void scheduler_role_changed(void);
// The same after SET, at no cost if that has left event_scheduler alone.
void scheduler_role_follow_set(void);
void scheduler_role_name(bool is_named);

#endif
