// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

#include "success_vote.h"

#include "base/frames.h"
#include "base/park.h"
#include "base/provider.h"
#include "session/session.h"

#define LOOK_PERIOD (20 * MS)
// A vote or its answer is lost with a connection or a sidecar. The sidecar counts a repeated vote once.
#define REPEAT_PERIOD SECOND

enum { HASH_OF_SUCCESS = 0 };

struct success_wait {
    int64_t seqno;
    _Atomic uint32_t is_agreed;
    struct success_wait *next;
};

static void send_vote(struct provider *p, int64_t seqno) {
    struct frame_out out;
    frame_begin(&out, FRAME_VOTE, 0);
    frame_put_u64(&out, (uint64_t)seqno);
    frame_put_u64(&out, HASH_OF_SUCCESS);
    frame_put_text(&out, "");
    session_send_frame(p, &out);
    frame_out_free(&out);
}

static void begin_wait(struct provider *p, struct success_wait *wait) {
    pthread_mutex_lock(&p->vote_lock);
    wait->next = p->success_waits;
    p->success_waits = wait;
    pthread_mutex_unlock(&p->vote_lock);
}

static void end_wait(struct provider *p, const struct success_wait *wait) {
    pthread_mutex_lock(&p->vote_lock);
    struct success_wait **place = &p->success_waits;
    while (*place != wait) {
        place = &(*place)->next;
    }
    *place = wait->next;
    pthread_mutex_unlock(&p->vote_lock);
}

bool success_vote(struct provider *p, int64_t seqno, bool (*gives_up)(void)) {
    struct success_wait wait = {.seqno = seqno};
    begin_wait(p, &wait);
    for (int64_t repeat_at = now_ns(); !wait.is_agreed && !p->inconsistent && !gives_up();) {
        if (now_ns() >= repeat_at) {
            send_vote(p, seqno);
            repeat_at = now_ns() + REPEAT_PERIOD;
        }
        park(&wait.is_agreed, false, now_ns() + LOOK_PERIOD);
    }
    end_wait(p, &wait);
    return wait.is_agreed;
}

void success_vote_agreed(struct provider *p, int64_t seqno) {
    pthread_mutex_lock(&p->vote_lock);
    for (struct success_wait *wait = p->success_waits; wait; wait = wait->next) {
        if (wait->seqno == seqno) {
            wait->is_agreed = true;
            unpark(&wait->is_agreed);
        }
    }
    pthread_mutex_unlock(&p->vote_lock);
}
