// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

// Results of applying that are not success. The sidecar decides what follows from them; beside release 1.0.0 the group votes. A result
// that was on its way when the sidecar died, or given while there was no primary component, would be lost, and with it the knowledge that
// this node differs. So the latest are said again with each primary view; whoever hears one twice counts it once.
//
// The server's tables are behind a write set that it could not apply. So that it does not go on from there when it is started anew, its
// saved state names no history from before the report on. The sidecar puts the name back if the error was the group's, too.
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
enum { REASON_MAX = 1200, ERROR_SHOWN_MAX = 400 };

#define HASH_OF_ABSTENTION UINT64_MAX
#define HASH_OF_DIFFERENCE 2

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
    provider_log(p, WSREP_LOG_INFO, "Write set %lld has failed here, and the other nodes' results decide: %.*s", (long long)seqno,
                 (int)(length < ERROR_SHOWN_MAX ? length : ERROR_SHOWN_MAX), (const char *)error);
    cast(p, seqno, XXH3_64bits(error, length) | 1ULL << 63, error, length); // 0 means success
}

static void stop(struct provider *p, int64_t seqno, uint64_t hash, const char *reason) {
    atomic_store(&p->inconsistent, true); // before the sidecar ends this node's calls
    cast(p, seqno, hash, reason, strlen(reason));
    feed_fail(p, reason);
}

static _Thread_local char applier_error[REASON_MAX];

void applier_keep_error(const char *format, ...) {
    va_list arguments;
    va_start(arguments, format);
    vsnprintf(applier_error, sizeof applier_error, format, arguments);
    va_end(arguments);
}

void applier_gives_up(struct provider *p, int64_t seqno) {
    char reason[REASON_MAX];
    snprintf(reason, sizeof reason, "write set %lld cannot be applied: %.*s", (long long)seqno, 2 * ERROR_SHOWN_MAX,
             *applier_error ? applier_error : "the server's log says why");
    *applier_error = 0;
    provider_lose(p, seqno);
    stop(p, seqno, HASH_OF_ABSTENTION, reason);
}

void node_differs(struct provider *p, int64_t seqno, const char *format, ...) {
    char reason[REASON_MAX];
    va_list arguments;
    va_start(arguments, format);
    vsnprintf(reason, sizeof reason, format, arguments);
    va_end(arguments);
    provider_lose(p, seqno);
    stop(p, seqno, p->session->takes_outcomes ? HASH_OF_DIFFERENCE : HASH_OF_ABSTENTION, reason);
}

void write_set_failed(struct provider *p, int64_t seqno, const char *error, size_t length) {
    if (!p->session->takes_outcomes) {
        vote(p, seqno, error, length); // to a restore, or to a sidecar of release 1.0.0
        return;
    }
    // MariaDB lists warnings first, and puts a blank before each condition and a semicolon and a zero behind the last one.
    length = strnlen(error, length);
    length -= length > 0 && error[length - 1] == ';';
    const size_t left_out = length > ERROR_SHOWN_MAX ? length - ERROR_SHOWN_MAX : length > 0 && *error == ' ';
    node_differs(p, seqno, "write set %lld cannot be applied: %.*s", (long long)seqno, (int)(length - left_out), error + left_out);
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
