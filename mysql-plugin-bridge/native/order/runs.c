// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

#include "runs.h"

#include "base/park.h"
#include "base/provider.h"
#include "event.h"

// A run takes about this long at most. Where write sets are slow, as with data larger than the buffer pool, runs are therefore short, and
// the appliers work in parallel.
#define BATCH_TIME (2 * MS)
#define RUN_TIME MS
// An applier that has been at its run for longer may wait for a lock, so another one takes the next run.
#define PATIENCE (10 * MS)
#define QUIET_TIME (100 * MS)

enum { PACE_MIN_NS = 1000, PACE_STEPS = 8, UNCOUNTED_MEMBERS = 4 * RUN_LENGTH_MAX };

void runs_init(struct runs *runs) { *runs = (struct runs){.pace_ns = BATCH_TIME}; }

bool runs_admit(struct provider *p, const struct event *event) {
    return p->options.takes_runs && !debug_sync_holds_appliers(&p->debug_sync) && event->data_length <= RUN_MEMBER_BYTES_MAX &&
           event->flags == (WSREP_FLAG_TRX_START | WSREP_FLAG_TRX_END);
}

void runs_note_arrival(struct runs *runs) {
    const int64_t now = now_ns();
    runs->load = now - runs->came_at > QUIET_TIME ? 1 : runs->load + (runs->load < RUN_LOAD);
    runs->came_at = now;
}

static uint32_t longest(const struct runs *runs) {
    if (runs->load < RUN_LOAD) {
        return 1; // a few write sets gain nothing from a run, in which one that waits for a lock would hold back the others
    }
    const int64_t fitting = (runs->are_batches ? BATCH_TIME : RUN_TIME) / runs->pace_ns;
    return fitting < 1 ? 1 : fitting > RUN_LENGTH_MAX ? RUN_LENGTH_MAX : (uint32_t)fitting;
}

uint32_t runs_length(const struct runs *runs, const struct event *first, uint32_t queued) {
    const uint32_t most = longest(runs);
    if (!first->joins_runs || (!runs->are_batches && queued > most)) {
        return 1; // runs that commit one by one cannot overlap, so they only serve while one applier keeps up
    }
    uint32_t length = 1;
    for (const struct event *last = first; length < most && last->next; last = last->next) {
        if (!last->next->joins_runs || last->next->seqno != last->seqno + 1) {
            break;
        }
        length++;
    }
    return length;
}

static bool are_moving(const struct runs *runs) { return now_ns() - runs->began_at < PATIENCE; }

bool runs_is_forming(const struct runs *runs, const struct event *first, uint32_t queued) {
    return first->joins_runs && runs->at_work > 0 && queued < longest(runs) && runs_length(runs, first, queued) == queued &&
           are_moving(runs);
}

uint32_t runs_backlog(const struct runs *runs, uint32_t queued) {
    const uint32_t next_run = queued > 0 && are_moving(runs) ? longest(runs) - 1 : 0;
    return (queued > next_run ? queued - next_run : 0) + (runs->members > UNCOUNTED_MEMBERS ? runs->members - UNCOUNTED_MEMBERS : 0);
}

void runs_begin(struct runs *runs, uint32_t length) {
    runs->members += length;
    runs->at_work++;
    runs->began_at = now_ns();
}

// A step towards each sample finds the median, which an applier that lost its processor for a while does not move far.
void runs_end(struct runs *runs, uint32_t length, int64_t pace_ns, bool are_batches) {
    runs->members -= length;
    runs->at_work--;
    runs->are_batches = are_batches;
    if (pace_ns > runs->pace_ns && runs->pace_ns < BATCH_TIME) {
        runs->pace_ns += runs->pace_ns / PACE_STEPS;
    } else if (pace_ns < runs->pace_ns && runs->pace_ns > PACE_MIN_NS) {
        runs->pace_ns -= runs->pace_ns / (PACE_STEPS + 1);
    }
}
