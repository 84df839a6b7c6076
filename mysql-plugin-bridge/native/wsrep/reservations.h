// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

// A reservation is a write set that only moves the end of a sequence. It belongs to no transaction, and appliers apply it on every node,
// also on its origin. The clients of a node take turns for each sequence, because two reservations of the same values conflict.
#ifndef CARILLON_RESERVATIONS_H
#define CARILLON_RESERVATIONS_H

#include "mariadb/sequence_table.h"
#include "mariadb/waiting_client.h"

struct provider;

enum reservation_result {
    RESERVATION_APPLIED,
    RESERVATION_OVERTAKEN, // the server now has what came first, so another try can succeed
    RESERVATION_GIVEN_UP   // the client has its error
};

// A client's place in the queue. The members are for reservations.c alone.
struct reserver {
    struct provider *p;
    uint64_t connection;
    struct waiting_client client;
    int64_t deadline;
    uint64_t sequence; // a hash of its name
    struct reserver *next;
    _Atomic uint32_t calls;
    uint64_t number; // of its latest reservation, like the members that follow
    enum { VERDICT_OPEN, VERDICT_PASSED, VERDICT_CONFLICT, VERDICT_LOST, VERDICT_REJECTED } verdict;
    int64_t seqno;
    bool makes_cache;
    int64_t first;
    bool is_applied;
};

// Waits for the client's turn. False: it has given up. Call reserver_end in both cases.
bool reserver_begin(struct reserver *reserver, struct provider *p, uint64_t connection, const struct sequence *sequence);
void reserver_end(struct reserver *reserver);
// Orders `row`, which the server has made after it had applied `seen`. The values from `*first` on become the cache, unless that is NULL.
enum reservation_result reserver_order(struct reserver *reserver, const struct sequence_row *row, int64_t seen, const int64_t *first);

// For an applier that has written the row with that seqno. Returns whether a client of this node has reserved it, and waits for it.
bool reservation_complete(const struct sequence *sequence, int64_t seqno);
// A later write set would drop the cache before its client has drawn from it. So the applier gives that client a moment.
void reservation_await_client(const struct sequence *sequence);

#endif
