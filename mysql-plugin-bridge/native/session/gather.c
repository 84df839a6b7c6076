// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

#include "gather.h"

#include "base/park.h"
#include "base/provider.h"
#include "calls.h"

#include <string.h>

enum {
    BACKLOG = 4, // of write sets that are ordered, and wait to commit on this node
    CROWD = 8    // of write sets on their way to a commit. With fewer, a wait for another one's verdict costs more than it saves
};

// Whether the write sets that are held would wait anyway if they left now.
static bool would_wait(struct provider *p) {
    const int64_t held = atomic_load(&p->session->gathered.count);
    const int64_t awaited = atomic_load(&p->calls->certifying) - held;
    const int64_t backlog = atomic_load(&p->session->received) - monitor_reached(&p->commit);
    return backlog >= BACKLOG || (awaited > 0 && held + awaited + backlog >= CROWD);
}

void gather_review(struct provider *p) {
    struct session *s = p->session;
    if (atomic_load(&s->gathered.count) == 0 || would_wait(p)) {
        return;
    }
    if (pthread_mutex_trylock(&s->write_lock) == 0) {
        const bool has_left = session_flush_gathered(p, false);
        pthread_mutex_unlock(&s->write_lock);
        if (has_left) {
            return;
        }
    }
    calls_kick(p->calls, atomic_load(&s->gathered.first_call));
}

// The first client sleeps where its verdict wakes it, so it costs no wake-up if another thread sends the write sets.
static void see_off(struct provider *p, struct call *call) {
    struct session *s = p->session;
    const int64_t deadline = now_ns() + s->gathered.longest_hold;
    while (atomic_load(&call->state) == CALL_PENDING && now_ns() < deadline) {
        park(&call->state, CALL_PENDING, deadline);
    }
    if (atomic_load(&s->gathered.first_call) == call->id) {
        pthread_mutex_lock(&s->write_lock);
        if (atomic_load(&s->gathered.first_call) == call->id) {
            session_flush_gathered(p, true);
        }
        pthread_mutex_unlock(&s->write_lock);
    }
}

enum send_result gather_send(struct provider *p, struct iovec *iov, int count, struct call *call) {
    struct session *s = p->session;
    struct gathered *gathered = &s->gathered;
    const size_t length = get_u32(iov[0].iov_base);
    if (length > GATHERED_BYTES / 2) {
        return session_send(p, iov, count, call);
    }
    pthread_mutex_lock(&s->write_lock);
    if (atomic_load_explicit(&s->fd, memory_order_relaxed) < 0) {
        pthread_mutex_unlock(&s->write_lock);
        return SEND_DOWN;
    }
    pthread_mutex_lock(&p->calls->lock);
    call->sent = true; // if the connection ends first, the write set is lost with it like those in its socket
    pthread_mutex_unlock(&p->calls->lock);
    const bool is_first = gathered->length == 0;
    if (is_first) {
        atomic_store(&gathered->first_call, call->id);
    }
    for (int i = 0; i < count; i++) {
        memcpy(gathered->bytes + gathered->length, iov[i].iov_base, iov[i].iov_len);
        gathered->length += iov[i].iov_len;
    }
    atomic_fetch_add(&gathered->count, 1); // before the look at the reasons: whoever removes the last one then sees this write set
    const bool is_held = gathered->length <= GATHERED_BYTES / 2 && would_wait(p);
    const bool ok = is_held || session_flush_gathered(p, true);
    pthread_mutex_unlock(&s->write_lock);
    if (is_held && is_first) {
        see_off(p, call);
    }
    return ok ? SEND_OK : SEND_BROKEN;
}
