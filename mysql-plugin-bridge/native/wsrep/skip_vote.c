// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

// The vote on a write set that the plugin for stock MySQL cannot apply.
//
// That server rolls back all of a write set that fails, so the error does not matter: the data either has the write set or lacks it. The
// seqno stays a hole in the server's GTIDs until the group has decided. After a crash the write set comes again, and so does the vote.
#include "skip_vote.h"

#include "base/frames.h"
#include "base/park.h"
#include "base/provider.h"
#include "order/feed.h"
#include "order/transfers.h"
#include "session/session.h"

#define LOOK_PERIOD (20 * MS)
// A vote or its answer is lost with a connection, a sidecar or a primary view. The sidecar counts a repeated vote once.
#define REPEAT_PERIOD SECOND

enum { HASH_OF_SKIP = 1 }; // hashes of errors have their highest bit set

static void send_vote(struct provider *p, int64_t seqno) {
    struct frame_out out;
    frame_begin(&out, FRAME_VOTE, 0);
    frame_put_u64(&out, (uint64_t)seqno);
    frame_put_u64(&out, HASH_OF_SKIP);
    frame_put_text(&out, "the server cannot apply it");
    session_send_frame(p, &out);
    frame_out_free(&out);
}

static bool is_leaving(struct provider *p) {
    pthread_mutex_lock(&p->feed->lock);
    const bool has_left = p->feed->final_queued || p->feed->closed;
    pthread_mutex_unlock(&p->feed->lock);
    return has_left || p->closing || p->inconsistent;
}

enum skip_outcome skip_vote(struct provider *p, int64_t seqno) {
    provider_log(p, WSREP_LOG_INFO, "Write set %lld waits for the group's vote", (long long)seqno);
    pthread_mutex_lock(&p->vote_lock);
    p->skip_awaited = seqno;
    p->is_skip_agreed = false;
    pthread_mutex_unlock(&p->vote_lock);
    for (int64_t repeat_at = now_ns(); !p->is_skip_agreed; park(&p->is_skip_agreed, false, now_ns() + LOOK_PERIOD)) {
        if (is_leaving(p)) {
            return SKIP_UNDECIDED;
        }
        if (!p->session->takes_skip_votes || sst_is_asked(p)) {
            return SKIP_IMPOSSIBLE;
        }
        if (p->primary && now_ns() >= repeat_at) {
            send_vote(p, seqno);
            repeat_at = now_ns() + REPEAT_PERIOD;
        }
    }
    return SKIP_AGREED;
}
