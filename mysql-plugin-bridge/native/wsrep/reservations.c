// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

#include "reservations.h"

#include "base/frames.h"
#include "base/park.h"
#include "base/provider.h"
#include "ddl_waits.h"
#include "full_disks.h"
#include "guard/server.h"
#include "mariadb/session_author.h"
#include "order/passing.h"
#include "order/trx.h"
#include "session/session.h"
#include "write_set/mixed.h"

#include <stdlib.h>

// Nobody wakes a client for KILL. An applier that needs the client's locks kills it, and waits that long.
#define LOOK_PERIOD (10 * MS)
#define TIME_TO_DRAW (100 * MS)
// Far from the ids of the server's transactions.
#define FIRST_NUMBER (1ULL << 62)

enum { ER_OUT_OF_RESOURCES = 1041, ER_NOT_READY = 1047, ER_LOCK_WAIT_TIMEOUT = 1205, ER_NOT_SUPPORTED_YET = 1235, ER_INTERRUPTED = 1317 };
// A server logs a sequence's row at once, and not at the commit. So the binary logs have the same order only if it is applied alone.
enum { FLAGS = WSREP_FLAG_TRX_START | WSREP_FLAG_TRX_END | WSREP_FLAG_PA_UNSAFE };

static pthread_mutex_t lock = PTHREAD_MUTEX_INITIALIZER; // no other lock of the provider is taken under it
static struct reserver *reservers;                       // in the order of their arrival
static uint64_t latest_number = FIRST_NUMBER;
static _Atomic uint32_t draws; // changes whenever a client is done with what it has reserved

static uint64_t hash_of(const struct sequence *sequence) { return table_hash(table_name_of(sequence->database, sequence->name)); }

static struct reserver *first_for(uint64_t sequence) {
    struct reserver *reserver = reservers;
    while (reserver && reserver->sequence != sequence) {
        reserver = reserver->next;
    }
    return reserver;
}

static void wake(struct reserver *reserver) {
    reserver->calls++;
    unpark(&reserver->calls);
}

static void refuse_as_not_ready(void) { mariadb.raise_error(ER_NOT_READY, "WSREP has not yet prepared node for application use", 0); }

// Giving up is safe at any time: if the reservation is ordered after all, nobody gets its values.
static bool may_go_on(const struct reserver *reserver) {
    const struct provider *p = reserver->p;
    if (waiting_client_is_killed(&reserver->client)) { // the server might use the NULL before it notices that
        const int error = mariadb.kill_error(mariadb.session());
        mariadb.raise_error(error ? (unsigned)error : ER_INTERRUPTED, "The statement was interrupted while it waited for a sequence", 0);
        return false;
    }
    if (!p->primary || p->closing || p->inconsistent) {
        refuse_as_not_ready();
        return false;
    }
    if (now_ns() >= reserver->deadline) {
        mariadb.raise_error(ER_LOCK_WAIT_TIMEOUT, "The statement has waited lock_wait_timeout for the values of a sequence, see "
                            "'carillon status'; try restarting transaction", 0);
        return false;
    }
    return true;
}

static bool await(struct reserver *reserver, bool (*condition)(const struct reserver *reserver)) {
    for (;;) {
        pthread_mutex_lock(&lock);
        const uint32_t calls = reserver->calls;
        const bool holds = condition(reserver);
        pthread_mutex_unlock(&lock);
        if (holds || !may_go_on(reserver)) {
            return holds;
        }
        park(&reserver->calls, calls, now_ns() + LOOK_PERIOD);
    }
}

static bool has_turn(const struct reserver *reserver) { return first_for(reserver->sequence) == reserver; }

static bool has_verdict(const struct reserver *reserver) { return reserver->verdict != VERDICT_OPEN; }

static bool await_applier(const struct reserver *reserver) {
    while (monitor_wait(&reserver->p->apply, &(struct waiter){0}, reserver->seqno, now_ns() + LOOK_PERIOD) != MONITOR_ENTERED) {
        if (!may_go_on(reserver)) {
            return false;
        }
    }
    return true;
}

bool reserver_begin(struct reserver *reserver, struct provider *p, uint64_t connection, const struct sequence *sequence) {
    *reserver = (struct reserver){.p = p, .connection = connection, .sequence = hash_of(sequence)};
    waiting_client_begin(&reserver->client, connection, "Reserving values of a sequence");
    reserver->deadline = now_ns() + waiting_client_timeout(&reserver->client) * SECOND;
    pthread_mutex_lock(&lock);
    struct reserver **last = &reservers;
    while (*last) {
        last = &(*last)->next;
    }
    *last = reserver;
    pthread_mutex_unlock(&lock);
    return await(reserver, has_turn);
}

// Under the lock.
static void forget_reservation(struct reserver *reserver) {
    if (reserver->is_applied) {
        draws++;
        unpark_all(&draws);
    }
    reserver->is_applied = false;
    reserver->verdict = VERDICT_OPEN;
}

void reserver_end(struct reserver *reserver) {
    pthread_mutex_lock(&lock);
    forget_reservation(reserver);
    struct reserver **place = &reservers;
    while (*place != reserver) {
        place = &(*place)->next;
    }
    *place = reserver->next;
    struct reserver *successor = first_for(reserver->sequence);
    if (successor) {
        wake(successor);
    }
    pthread_mutex_unlock(&lock);
    waiting_client_end(&reserver->client);
}

// The reader calls this before an applier can get the write set.
static void hear_answer(const struct orphan *orphan) {
    const struct call *call = &orphan->call;
    pthread_mutex_lock(&lock);
    for (struct reserver *reserver = reservers; reserver; reserver = reserver->next) {
        if (reserver->number == orphan->trx_id) {
            reserver->seqno = call->seqno;
            reserver->verdict = call->seqno != WSREP_SEQNO_UNDEFINED ? (call->conflict ? VERDICT_CONFLICT : VERDICT_PASSED)
                                                                     : (call->lost ? VERDICT_LOST : VERDICT_REJECTED);
            wake(reserver);
        }
    }
    pthread_mutex_unlock(&lock);
}

// The key is that of a row, so that transactions which merely name the sequence's table do not conflict with it.
static bool fill(struct provider *p, struct write_set *ws, const struct sequence_row *row) {
    const struct sequence *sequence = &row->sequence;
    const wsrep_buf_t key[] = {{sequence->database, strlen(sequence->database)}, {sequence->name, strlen(sequence->name)}, {"end", 3}};
    struct text events = {0};
    sequence_add_events(row, &events);
    const bool is_filled = !events.failed && ws_append_key(ws, key, WS_KEY_PARTS_MAX, WSREP_KEY_EXCLUSIVE) &&
                           ws_append_data(ws, p->spills, events.at, events.length) && spill_map(p->spills, &ws->data);
    text_free(&events);
    session_author_annotate(ws);
    return is_filled;
}

// The header names no connection, or an endpoint that asks for the fate of the client's commit would find this write set.
static void add_frame(struct text *frame, const struct orphan *orphan, int64_t last_seen) {
    const struct write_set *ws = &orphan->ws;
    const struct ws_header header = {
        .flags = FLAGS | WS_FLAG_UNSHIELDED, .trx_id = orphan->trx_id, .last_seen = last_seen, .previous_seqno = WSREP_SEQNO_UNDEFINED};
    uint8_t head[FRAME_HEADER_LENGTH + sizeof(int64_t) + WS_HEADER_LENGTH] = {0};
    frame_header(head, (uint32_t)(sizeof head + ws_sections_length(ws)), FRAME_CERTIFY, orphan->call.id);
    ws_write_header(ws, &header, head + sizeof head - WS_HEADER_LENGTH);
    text_add(frame, head, sizeof head);
    text_add(frame, ws->keys.at, ws->keys.length);
    text_add(frame, ws->names.at, ws->names.length);
    text_add(frame, ws->data.at, ws->data.length);
    if (ws->annotation.length > 0) {
        text_add(frame, ws->annotation.at, ws->annotation.length);
    }
}

// The write set is an orphan from the start, so it belongs to the reader once it is sent.
static wsrep_status_t send_as_orphan(struct provider *p, struct write_set *ws, uint64_t number, int64_t last_seen) {
    struct orphan *orphan = malloc(sizeof *orphan);
    if (!orphan) {
        return WSREP_NODE_FAIL;
    }
    *orphan = (struct orphan){.call.abandoned = true, .ws = *ws, .flags = FLAGS, .trx_id = number, .hear_answer = hear_answer};
    if (!calls_register(p->calls, &orphan->call)) {
        free(orphan);
        return WSREP_NODE_FAIL;
    }
    struct text frame = {0};
    add_frame(&frame, orphan, last_seen);
    const wsrep_status_t failure = frame.failed ? WSREP_NODE_FAIL : WSREP_CONN_FAIL;
    const bool is_sent = (!frame.failed && session_send(p, &(struct iovec){frame.at, frame.length}, 1, &orphan->call) != SEND_DOWN) ||
                         !calls_withdraw(p->calls, &orphan->call);
    text_free(&frame);
    if (!is_sent) {
        free(orphan);
        return failure;
    }
    *ws = (struct write_set){0};
    return WSREP_OK;
}

// After WSREP_SIZE_EXCEEDED the client has its error.
static wsrep_status_t admit_and_send(const struct reserver *reserver, struct trx *trx, const struct sequence_row *row, int64_t seen) {
    struct provider *p = reserver->p;
    if (p->mixed->is_on) {
        mariadb.raise_error(ER_NOT_SUPPORTED_YET, "The cluster has MySQL nodes, which have no sequences. Use AUTO_INCREMENT", 0);
        return WSREP_SIZE_EXCEEDED;
    }
    if (!fill(p, &trx->ws, row)) {
        return WSREP_NODE_FAIL;
    }
    if (!full_disks_admit(&trx->ws, FLAGS)) {
        return WSREP_SIZE_EXCEEDED;
    }
    trx->connection_id = reserver->connection;
    const wsrep_status_t status = ddl_hold_back(p, trx, FLAGS);
    if (status == WSREP_TRX_FAIL) {
        waiting_client_fail("A DDL statement needs the locks of the transaction; try restarting transaction");
    }
    if (status == WSREP_TRX_FAIL || status == WSREP_SIZE_EXCEEDED) {
        mariadb.abort_transaction(mariadb.session()); // error 1213 tells of a rollback
        return WSREP_SIZE_EXCEEDED;
    }
    if (status != WSREP_OK) {
        return status;
    }
    if (!session_await(p)) {
        refuse_as_not_ready();
        return WSREP_SIZE_EXCEEDED;
    }
    const struct bytes names = {trx->ws.names.at, trx->ws.names.length};
    return send_as_orphan(p, &trx->ws, reserver->number, passing_last_seen(p->passing, names, seen));
}

enum reservation_result reserver_order(struct reserver *reserver, const struct sequence_row *row, int64_t seen, const int64_t *first) {
    pthread_mutex_lock(&lock);
    forget_reservation(reserver);
    reserver->number = ++latest_number;
    reserver->makes_cache = first != NULL;
    reserver->first = first ? *first : 0;
    pthread_mutex_unlock(&lock);
    if (!may_go_on(reserver)) {
        return RESERVATION_GIVEN_UP;
    }
    struct trx *trx = trx_new(reserver->p, UINT64_MAX, false);
    const wsrep_status_t status = trx ? admit_and_send(reserver, trx, row, seen) : WSREP_NODE_FAIL;
    if (trx) {
        trx_release(reserver->p, trx);
    }
    if (status == WSREP_CONN_FAIL) {
        return RESERVATION_OVERTAKEN; // the next try waits for a sidecar, or finds that the primary view is lost
    }
    if (status == WSREP_NODE_FAIL) {
        mariadb.raise_error(ER_OUT_OF_RESOURCES, "The node has no memory left to reserve values of a sequence. Retry the statement", 0);
    }
    if (status != WSREP_OK || !await(reserver, has_verdict)) {
        return RESERVATION_GIVEN_UP;
    }
    if (reserver->verdict == VERDICT_REJECTED) {
        refuse_as_not_ready();
        return RESERVATION_GIVEN_UP;
    }
    if (reserver->verdict != VERDICT_LOST && !await_applier(reserver)) {
        return RESERVATION_GIVEN_UP;
    }
    return reserver->verdict == VERDICT_PASSED ? RESERVATION_APPLIED : RESERVATION_OVERTAKEN;
}

bool reservation_complete(const struct sequence *sequence, int64_t seqno) {
    pthread_mutex_lock(&lock);
    struct reserver *reserver = first_for(hash_of(sequence));
    const bool is_own = reserver && reserver->verdict == VERDICT_PASSED && reserver->seqno == seqno;
    const bool makes_cache = is_own && reserver->makes_cache;
    const int64_t first = makes_cache ? reserver->first : 0;
    if (is_own) {
        reserver->is_applied = true;
    }
    pthread_mutex_unlock(&lock);
    if (makes_cache) {
        sequence_cache_from(sequence, first);
    }
    return is_own;
}

void reservation_await_client(const struct sequence *sequence) {
    for (const int64_t deadline = now_ns() + TIME_TO_DRAW; now_ns() < deadline;) {
        pthread_mutex_lock(&lock);
        const struct reserver *reserver = first_for(hash_of(sequence));
        const bool must_wait = reserver && reserver->is_applied;
        const uint32_t draws_before = draws;
        pthread_mutex_unlock(&lock);
        if (!must_wait) {
            return;
        }
        park(&draws, draws_before, deadline);
    }
}
