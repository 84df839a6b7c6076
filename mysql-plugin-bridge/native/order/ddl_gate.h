// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

// Keeps DDL out of the way of a copy of this node: docs/internals/copies.md. While the gate is closed the feed stops before the next DDL
// statement, and the node's own clients send none. The other nodes go on.
#ifndef CARILLON_DDL_GATE_H
#define CARILLON_DDL_GATE_H

#include <stdbool.h>
#include <stdint.h>

struct event;
struct provider;

enum gate_keeper { GATE_OF_BASE, GATE_OF_DONATION, GATE_KEEPERS };

// Under the feed's lock.
struct ddl_gate {
    int64_t closed_until[GATE_KEEPERS]; // in the time of now_ns
    int64_t after;                      // DDL up to this seqno passes; at first the last one that had come when the gate was closed
    bool stops_feed;
    int64_t stopped_at;
    _Atomic int64_t last_ddl; // needs no lock
};

// A time that has passed opens the gate, unless the other keeper has closed it, too.
void ddl_gate_close_until(struct provider *p, enum gate_keeper keeper, int64_t until);
bool ddl_gate_is_closed(struct provider *p);
// No DDL with a later seqno has passed the closed gate.
int64_t ddl_gate_passed(struct provider *p);
// Whether DDL that has passed the closed gate may still change something.
bool ddl_gate_has_ddl_under_way(struct provider *p);
// DDL up to this seqno does not wait.
void ddl_gate_let_pass(struct provider *p, int64_t seqno);
// A prepared commit waits for its place. MySQL's clone waits for such commits, so DDL that has stopped the feed for some seconds passes.
void ddl_gate_give_way(struct provider *p);
// DDL of an own client has got this seqno.
void ddl_gate_note(struct provider *p, int64_t seqno);
void ddl_gate_begin_notes(struct provider *p);
// No DDL with a later seqno has begun on this node. It is at least the last seqno that had come at ddl_gate_begin_notes.
int64_t ddl_gate_last_ddl(struct provider *p);
// Under the feed's lock: whether the feed's head, which may be NULL, has to wait. Nobody is woken when a keeper's time is over.
bool ddl_gate_stops(struct provider *p, const struct event *head);

#endif
