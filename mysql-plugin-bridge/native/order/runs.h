// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

// How many small write sets one applier takes at once (docs/internals/speed.md, "Runs"). All of it is under the feed's lock.
#ifndef CARILLON_RUNS_H
#define CARILLON_RUNS_H

#include <stdbool.h>
#include <stdint.h>

struct event;
struct provider;

enum { RUN_LENGTH_MAX = 64, RUN_MEMBER_BYTES_MAX = 16 << 10, RUN_LOAD = 32 };

struct runs {
    int64_t pace_ns;  // the median time that the server takes for one member
    bool are_batches; // the server commits a run as one transaction
    uint32_t at_work; // appliers that have a run
    uint32_t members; // of their runs
    int64_t began_at; // when the latest run was taken
    uint32_t load;    // write sets that have come since the last quiet time, up to RUN_LOAD
    int64_t came_at;  // the latest of them
};

void runs_init(struct runs *runs);
// Whether the event may be in a run: a whole transaction that is small, and need not be applied alone.
bool runs_admit(struct provider *p, const struct event *event);
// Such an event has been queued.
void runs_note_arrival(struct runs *runs);
// How many events the run has that begins with `first`, the head of a queue of `queued` events.
uint32_t runs_length(const struct runs *runs, const struct event *first, uint32_t queued);
// Whether that run may still grow, and is left to the applier that is at work.
bool runs_is_forming(const struct runs *runs, const struct event *first, uint32_t queued);
// The length of the queue for flow control, which must not slow the writers for a run that the appliers are about to take.
// Many appliers could hide a long queue in their runs, so members beyond four full runs count as queued.
uint32_t runs_backlog(const struct runs *runs, uint32_t queued);
void runs_begin(struct runs *runs, uint32_t length);
// `pace_ns` is the time that the run has taken for each member, without its waits for other write sets.
void runs_end(struct runs *runs, uint32_t length, int64_t pace_ns, bool are_batches);

#endif
