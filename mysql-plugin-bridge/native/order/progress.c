// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

#include "progress.h"

#include "base/frames.h"
#include "base/park.h"
#include "base/provider.h"
#include "feed.h"
#include "passing.h"
#include "session/gather.h"
#include "session/session.h"

#include <sys/socket.h>

enum { PROGRESS_BYTES = 256 << 10, PROGRESS_SEQNOS = 512, QUEUE_STEP = 8 };

#define ALIVE_PERIOD (100 * MS)

int64_t progress_released(struct provider *p, bool has_heard_of_ddl) {
    const int64_t released = provider_released(p);
    const int64_t open = has_heard_of_ddl ? PASSING_NONE_OPEN : p->passing->open; // after it
    return released < open ? released : open - 1;
}

void session_progress(struct provider *p, bool always) {
    struct session *s = p->session;
    if (pthread_mutex_trylock(&s->write_lock) != 0) {
        return; // somebody is sending; the next chance is soon
    }
    pthread_mutex_lock(&p->feed->lock);
    const uint64_t consumed = p->feed->consumed;
    const bool has_queue = p->feed->length > 0;
    const uint32_t length = runs_backlog(&p->feed->runs, p->feed->length);
    const uint32_t length_told = p->feed->length_told;
    pthread_mutex_unlock(&p->feed->lock);
    const int64_t released = progress_released(p, s->takes_ddl); // may be less than before: another group, with lower numbers
    const bool queue_changed = length > length_told + QUEUE_STEP || length + QUEUE_STEP < length_told;
    int64_t wanted = atomic_load(&s->wanted);
    const bool awaited = wanted > s->released_sent && released >= wanted;
    const bool much = consumed - s->consumed_sent >= PROGRESS_BYTES || released - s->released_sent >= PROGRESS_SEQNOS;
    const bool worth = queue_changed || awaited || much;
    const int fd = atomic_load_explicit(&s->fd, memory_order_relaxed);
    // With write sets in the queue it is also a sign of life: for a server that gives none, nobody is asked to wait.
    const bool alive = has_queue && now_ns() - s->progress_at >= ALIVE_PERIOD;
    const bool changed = consumed != s->consumed_sent || released != s->released_sent || length != length_told;
    if (fd >= 0 && (worth || (always && (changed || alive)))) {
        uint8_t frame[FRAME_HEADER_LENGTH + 20];
        frame_header(frame, sizeof frame, FRAME_PROGRESS, 0);
        put_u64(frame + 16, (uint64_t)released);
        put_u64(frame + 24, consumed);
        put_u32(frame + 32, length);
        // A Unix socket takes a short message whole or not at all.
        if (send(fd, frame, sizeof frame, MSG_DONTWAIT | MSG_NOSIGNAL) == (ssize_t)sizeof frame) {
            s->consumed_sent = consumed;
            s->released_sent = released;
            s->progress_at = now_ns();
            pthread_mutex_lock(&p->feed->lock);
            p->feed->length_told = length;
            pthread_mutex_unlock(&p->feed->lock);
        }
    }
    if (wanted >= 0 && s->released_sent >= wanted) {
        atomic_compare_exchange_strong(&s->wanted, &wanted, -1);
    }
    pthread_mutex_unlock(&s->write_lock);
}

void session_released(struct provider *p) {
    gather_review(p);
    const int64_t wanted = atomic_load(&p->session->wanted);
    if (wanted >= 0 && provider_released(p) >= wanted) {
        session_progress(p, true); // while somebody else sends, the reader is next
    }
}
