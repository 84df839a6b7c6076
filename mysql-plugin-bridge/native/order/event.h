// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

// One item of the feed: a write set, a view, or something else that a recv thread does for the sidecar.
#ifndef CARILLON_EVENT_H
#define CARILLON_EVENT_H

#include "base/wsrep_abi.h"
#include "write_set/binlog.h"
#include "write_set/spill.h"

enum event_type {
    EVENT_WRITE_SET,
    EVENT_VIEW,
    EVENT_STATE_REQUEST,
    EVENT_DONATE,
    EVENT_SYNCED,
    EVENT_SKIP,
    EVENT_FINAL,
    EVENT_INCONSISTENT
};

struct event {
    struct event *next;
    enum event_type type;
    uint64_t bytes; // of the feed, of connection `epoch`
    uint64_t epoch;
    int64_t after; // everything up to it came before this event
    int64_t seqno;
    bool ordered; // takes the place `seqno`
    uint64_t starts; // a view with which the order begins anew: the how manieth; else 0
    int64_t depends_on;
    int64_t isolated; // the last statement of an own client before it that is executed alone; -1: none
    uint32_t flags;
    bool certified;
    bool joins_runs; // feed_pop gives such events as a run, linked by `next`
    bool was_batched; // the server has only seen a copy of its rows
    bool was_logged;  // before a crash, so its commit must write nothing to the binary log
    uint32_t members; // not 0: it is a batch of so many write sets, of which `seqno` is the last
    uint32_t commits; // of those members
    wsrep_stid_t stid;
    uint64_t data_length;
    uint8_t *data;
    struct bytes names; // its section of names; empty if the sidecar has not given it
    struct spill spill; // where `data` is, if it is not behind the event itself
    wsrep_view_info_t *view;
    uint32_t view_flags;
    wsrep_gtid_t gtid;
    bool bypass;
    char *text;
    size_t text_length;
    bool evicted;
    bool sound; // the node cannot go on, but its data are the group's
};
struct event *event_new(enum event_type type, size_t inline_data);
// With a copy of `names`.
struct event *event_new_write_set(struct bytes names, size_t inline_data);
// `data` is what is in `spill` from now on, which is empty.
void event_take(struct event *event, struct spill *spill);
void event_free(struct event *event);
// Tells whether the data of a write set has the text of a statement.
bool event_is_annotated(const struct event *event);

static inline int64_t event_first_seqno(const struct event *event) { return event->seqno - (event->members ? event->members - 1 : 0); }

#endif
