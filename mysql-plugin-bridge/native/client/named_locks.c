// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

#include "named_locks.h"

#include "base/frames.h"
#include "base/park.h"
#include "session/session.h"
#include "waits.h"

#include <stdlib.h>

// Even without a timeout a client must hear whether the lock is in use. The group drops a node that does not say so sooner.
#define ANSWER_PATIENCE (10 * SECOND)

enum { NO_HOLDER = 0 };

static pthread_mutex_t lock = PTHREAD_MUTEX_INITIALIZER;
static struct client *holders;
static _Atomic uint64_t losses;

static void begin_frame(struct frame_out *frame, uint16_t type, uint64_t name, uint64_t holder) {
    frame_begin(frame, type, 0);
    frame_put_u64(frame, name);
    frame_put_u64(frame, holder);
}

// Without a connection there is nothing to give up.
static void unlock(uint64_t name, uint64_t holder) {
    struct provider *p = client_provider;
    struct frame_out frame;
    begin_frame(&frame, FRAME_UNLOCK, name, holder);
    if (p && p->session->knows_locks) {
        session_send_frame(p, &frame);
    }
    frame_out_free(&frame);
}

static enum wait_end ask(struct provider *p, void *session, uint64_t name, uint64_t holder, bool waits, int64_t deadline, int64_t *seqno) {
    struct frame_out frame;
    begin_frame(&frame, FRAME_LOCK, name, holder);
    frame_put_u8(&frame, waits);
    wsrep_status_t status = WSREP_OK;
    const enum wait_end end = await_sidecar(p, session, &frame, deadline, &status, seqno);
    return end != WAIT_OVER || status == WSREP_OK ? end : status == WSREP_TRX_FAIL ? WAIT_TIMED_OUT : WAIT_CUT_OFF;
}

static struct named_lock *find(const struct client *client, uint64_t name) {
    for (size_t i = client ? client->named_count : 0; i > 0; i--) {
        if (client->named[i - 1].name == name) {
            return &client->named[i - 1];
        }
    }
    return NULL;
}

// False: the node has lost its locks since it had `known_losses`, or memory ran out.
static bool keep(struct client *client, uint64_t name, int64_t seqno, uint64_t known_losses) {
    struct named_lock *named = realloc(client->named, (client->named_count + 1) * sizeof *named);
    if (!named) {
        return false;
    }
    client->named = named;
    pthread_mutex_lock(&lock);
    const bool is_kept = losses == known_losses;
    if (is_kept && client->named_count == 0) {
        client->named_since = seqno;
        client->named_losses = known_losses;
        client->next_holder = holders;
        holders = client;
    }
    pthread_mutex_unlock(&lock);
    if (is_kept) {
        named[client->named_count++] = (struct named_lock){name, 1};
    }
    return is_kept;
}

enum wait_end named_lock_take(struct provider *p, void *session, uint64_t name, int64_t deadline) {
    struct client *client = client_of(session);
    struct named_lock *held = find(client, name);
    if (held) {
        held->count++;
        return WAIT_OVER;
    }
    if (!client) {
        return WAIT_TIMED_OUT;
    }
    const uint64_t known_losses = losses;
    int64_t seqno = WSREP_SEQNO_UNDEFINED;
    const int64_t answer_by = now_ns() + ANSWER_PATIENCE;
    enum wait_end end = ask(p, session, name, client->connection, false, answer_by, &seqno);
    if (end == WAIT_TIMED_OUT && now_ns() < deadline) {
        end = ask(p, session, name, client->connection, true, deadline, &seqno);
    }
    // The client counts on seeing what the former holder has written.
    if (end == WAIT_OVER && !client_has_locked_tables(session) && !client_server->may_stop_appliers(session)) {
        const int64_t applied_by = now_ns() + p->options.causal_read_timeout;
        end = await_appliers(p, session, seqno, deadline > applied_by ? deadline : applied_by);
    }
    if (end == WAIT_OVER && !keep(client, name, seqno, known_losses)) {
        end = WAIT_CUT_OFF;
    }
    if (end != WAIT_OVER) {
        unlock(name, client->connection);
    }
    return end;
}

enum wait_end named_lock_look(struct provider *p, void *session, uint64_t name) {
    return ask(p, session, name, NO_HOLDER, false, now_ns() + ANSWER_PATIENCE, &(int64_t){0});
}

static void drop(struct client *client, struct named_lock *held) {
    unlock(held->name, client->connection);
    *held = client->named[--client->named_count];
    if (client->named_count > 0) {
        return;
    }
    pthread_mutex_lock(&lock);
    struct client **at = &holders;
    while (*at != client) {
        at = &(*at)->next_holder;
    }
    *at = client->next_holder;
    pthread_mutex_unlock(&lock);
}

void named_lock_release(void *session, uint64_t name) {
    struct client *client = client_find(session);
    struct named_lock *held = find(client, name);
    if (held && --held->count == 0) {
        drop(client, held);
    }
}

void named_locks_release_all(void *session) {
    struct client *client = client_find(session);
    while (client && client->named_count > 0) {
        drop(client, &client->named[client->named_count - 1]);
    }
}

bool named_locks_fence(void *session, int64_t *seqno) {
    const struct client *client = client_provider && session ? client_find(session) : NULL;
    const bool holds = client && client->named_count > 0;
    *seqno = holds ? client->named_since : WSREP_SEQNO_UNDEFINED;
    return !holds || client->named_losses == losses;
}

// The server takes locks of its own to end a connection. So this is a thread of its own, and holds none of the provider's meanwhile.
static void *disconnect_losers(void *unused) {
    (void)unused;
    for (uint64_t done = 0, next = 0;; done = next) {
        next = UINT64_MAX;
        pthread_mutex_lock(&lock);
        for (const struct client *client = holders; client; client = client->next_holder) {
            next = client->named_losses != losses && client->connection > done && client->connection < next ? client->connection : next;
        }
        pthread_mutex_unlock(&lock);
        if (next == UINT64_MAX || !client_provider) {
            return NULL;
        }
        client_server->disconnect(next);
    }
}

void named_locks_lose(struct provider *p) {
    pthread_mutex_lock(&lock);
    losses++;
    const bool has_holders = holders && client_provider == p;
    pthread_mutex_unlock(&lock);
    if (!has_holders) {
        return;
    }
    provider_log(p, WSREP_LOG_WARN, "The other nodes may give this node's named locks away, so the clients that have one are disconnected");
    pthread_t thread;
    if (thread_start(&thread, disconnect_losers, p) == 0) { // without the thread their commits still fail
        pthread_detach(thread);
    }
}
