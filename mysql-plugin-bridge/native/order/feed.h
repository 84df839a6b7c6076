// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

// What the recv threads work on.
#ifndef CARILLON_FEED_H
#define CARILLON_FEED_H

#include "base/frames.h"
#include "ddl_gate.h"
#include "runs.h"

#include <pthread.h>
#include <stdatomic.h>

struct event;
struct provider;

enum { RETIRED_MAX = 16 };

struct feed {
    pthread_mutex_t lock;
    pthread_cond_t wake;
    struct event *head;
    struct event *tail;
    struct event *early; // own write sets whose clients gave way; ascending
    uint32_t length;
    uint32_t receivers;
    uint32_t idle;
    _Atomic uint32_t exits_owed; // appliers that the server wants gone, and has not asked themselves
    _Atomic uint32_t spare_appliers; // started in place of one that ran long DDL, and now too many
    struct runs runs;
    uint32_t takes;         // of write sets or runs, since feed_appliers_wanted
    uint32_t starved_takes; // those that have left work in the queue, and no idle applier
    uint64_t orders;         // of the reader: how often the order began anew
    int64_t isolated;        // of the reader: the latest statement of an own client that is executed alone,
    uint64_t isolated_order; // in the order that began as this one
    _Atomic uint32_t starts; // written under lock: views not worked off with which it does
    uint64_t starting;       // that which is being worked on; 0: none is
    bool exclusive; // an event that nothing may overtake is being worked on
    bool paused;
    int64_t paused_after; // the last seqno that is worked off all the same
    pthread_cond_t resumed;
    struct ddl_gate gate;
    bool closed;
    bool final_queued;
    bool fed; // since connect(): a new sidecar goes on from there
    bool inconsistent;
    int64_t popped; // last seqno handed to a thread
    uint64_t consumed;
    uint64_t epoch;
    struct event *retired[RETIRED_MAX]; // what threads that have ended may still name as their statement
    uint32_t retired_count;
    uint32_t length_told; // to the sidecar, whose flow control goes by it
    bool sst_asked; // the server was told that it needs a snapshot, and no sidecar has yet heard that it has one
    struct frame_out sst_request; // what it answered, as a frame; empty before
    uint64_t donations; // asked of the server so far
    uint32_t donation_mark; // of the request for the latest of them
    bool donates;       // in the latest of them; no sidecar has yet heard how it ended
    struct frame_out unheard_end; // its SST_SENT, if that has found no sidecar since the latest HELLO
    uint64_t sending;   // that for which a script of the server runs, perhaps of a group that it has left; 0: none does
    bool sst_waiting;
    bool sst_done;
    int sst_code;
    uint32_t length_max;
    uint32_t length_min;
    uint64_t length_sum;
    uint64_t length_samples;
};

bool feed_init(struct feed *feed);
void feed_destroy(struct feed *feed);
// For an event that joins runs, the caller calls feed_wake when it has pushed all that it has.
void feed_push(struct provider *p, struct event *event);
// Wakes an applier if there is a run for it.
void feed_wake(struct feed *feed);
// A write set whose place is before some of what is queued, or being worked on. The caller then wakes the appliers that wait for it.
void feed_push_early(struct provider *p, struct event *event);
// The first of these, if its seqno is at most `until`; else NULL.
struct event *feed_pop_early(struct feed *feed, int64_t until);
// Gives back a place in the order that was the `order`th when the place was given: at once, or as soon as that one has begun.
void feed_leave(struct provider *p, int64_t seqno, uint64_t order);
void feed_push_final(struct provider *p);
// Takes the next event, or the next run; NULL when the feed is closed and empty.
struct event *feed_pop(struct provider *p);
// Under feed.lock: waits until the appliers are woken, but for a second at most.
void feed_await_wake(struct feed *feed);
// How many appliers the feed should have if commits wait for the disk, or 0 if those that it has were enough since the last call.
uint32_t feed_appliers_wanted(struct provider *p);
// The event is worked off; it is the caller's from now on.
void feed_done(struct provider *p, struct event *event);
// The same for a run. The other arguments are those of runs_end.
void feed_run_done(struct provider *p, const struct event *run, int64_t pace_ns, bool are_batches);
// Keeps what a thread has kept that ends now for a while longer; NULL: nothing.
void feed_retire(struct feed *feed, struct event *event);
// Drops what is left; until the next connect() nothing is taken.
void feed_close(struct provider *p);
void feed_consumed(struct provider *p, uint64_t bytes, uint64_t epoch);
// This node cannot go on: its data differ from the group's.
void feed_fail(struct provider *p, const char *reason);
// This node cannot go on, and what it has is as good as before.
void feed_give_up(struct provider *p, const char *reason);
// Under feed.lock: nobody asks the server for anything any more.
void feed_forget_transfers(struct feed *feed);

#endif
