// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

// Results of applying that are not success: the group votes on them. A vote that was on its way when the sidecar died, or
// cast while there was no primary component, would be lost, and with it the knowledge that this node differs. So the
// latest are said again with each primary view; whoever hears one twice counts it once.
//
// The server's tables are behind a write set that it could not apply. So that it does not go on from there when it is started anew before
// the group's decision is known, its saved state names no history from before the vote on. The sidecar puts the name back.
#include "votes.h"

#include "base/frames.h"
#include "base/provider.h"
#include "feed.h"
#include "mariadb/saved_state.h"
#include "session/post.h"
#include "session/session.h"

#include <stdio.h>
#include <stdlib.h>

#define XXH_INLINE_ALL
#include <xxhash.h>

// After so many more write sets a vote is history: what differed was found out, or nobody remembers what it was about.
enum { VOTE_TEXT_MAX = 16 << 10, VOTE_SEQNOS = 1024 }; // a post is short
enum { REASON_MAX = 1200 };

#define HASH_OF_ABSTENTION UINT64_MAX

static void make_frame(struct frame_out *out, const struct vote *vote) {
    frame_begin(out, FRAME_VOTE, 0);
    frame_put_u64(out, (uint64_t)vote->seqno);
    frame_put_u64(out, vote->hash);
    frame_put_str(out, vote->error, vote->length);
}

static void cast(struct provider *p, int64_t seqno, uint64_t hash, const void *error, size_t length) {
    struct vote vote = {.seqno = seqno, .hash = hash};
    const int64_t reached = monitor_reached(&p->apply);
    vote.cast_at = reached > seqno ? reached : seqno;
    saved_state_doubt(p);
    vote.length = length < VOTE_TEXT_MAX ? length : VOTE_TEXT_MAX;
    vote.error = malloc(vote.length + 1);
    if (vote.error) {
        memcpy(vote.error, error, vote.length);
    } else {
        vote.length = 0; // the sidecar then votes with the hash of the whole text
    }
    pthread_mutex_lock(&p->vote_lock);
    struct vote *slot = &p->votes[p->votes_cast++ % VOTES_KEPT];
    free(slot->error);
    *slot = vote;
    struct frame_out out;
    make_frame(&out, slot);
    pthread_mutex_unlock(&p->vote_lock); // the reader needs it, and must not wait for the socket
    session_send_frame(p, &out);
    frame_out_free(&out);
}

void vote(struct provider *p, int64_t seqno, const void *error, size_t length) {
    provider_log(p, WSREP_LOG_INFO, "Write set %lld was not applied as elsewhere; the group votes: %.*s", (long long)seqno,
                 (int)(length < 400 ? length : 400), (const char *)error);
    cast(p, seqno, XXH3_64bits(error, length) | 1ULL << 63, error, length); // 0 means success
}

void vote_abstain(struct provider *p, int64_t seqno, const char *reason) { cast(p, seqno, HASH_OF_ABSTENTION, reason, strlen(reason)); }

void node_differs(struct provider *p, int64_t seqno, const char *format, ...) {
    char reason[REASON_MAX];
    va_list arguments;
    va_start(arguments, format);
    vsnprintf(reason, sizeof reason, format, arguments);
    va_end(arguments);
    provider_lose(p, seqno);
    vote_abstain(p, seqno, reason);
    feed_fail(p, reason);
}

// Runs on the reader's thread. The oldest vote goes first, because the group decides in the order of seqnos.
void votes_again(struct provider *p) {
    const int64_t reached = monitor_reached(&p->apply);
    pthread_mutex_lock(&p->vote_lock);
    for (int i = 0; i < VOTES_KEPT; i++) {
        const struct vote *kept = &p->votes[(p->votes_cast + (uint64_t)i) % VOTES_KEPT];
        if (kept->hash && kept->cast_at > reached - VOTE_SEQNOS) {
            struct frame_out out;
            make_frame(&out, kept);
            session_post_frame(p, &out);
            frame_out_free(&out);
        }
    }
    pthread_mutex_unlock(&p->vote_lock);
}

void votes_forget(struct provider *p) {
    pthread_mutex_lock(&p->vote_lock);
    for (int i = 0; i < VOTES_KEPT; i++) {
        free(p->votes[i].error);
        p->votes[i] = (struct vote){0};
    }
    pthread_mutex_unlock(&p->vote_lock);
}
