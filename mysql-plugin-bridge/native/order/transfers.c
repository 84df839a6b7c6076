// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

#include "transfers.h"

#include "base/frames.h"
#include "base/provider.h"
#include "feed.h"
#include "session/post.h"
#include "session/session.h"

#define XXH_INLINE_ALL
#include <xxhash.h>

bool sst_is_asked(struct provider *p) {
    pthread_mutex_lock(&p->feed->lock);
    const bool asked = p->feed->sst_asked;
    pthread_mutex_unlock(&p->feed->lock);
    return asked;
}

bool sst_make_request(struct provider *p, struct frame_out *out) {
    struct feed *feed = p->feed;
    frame_begin(out, FRAME_SST_REQUEST, 0);
    pthread_mutex_lock(&feed->lock);
    const bool known = feed->sst_request.length > 0;
    if (known) {
        frame_put(out, feed->sst_request.bytes + FRAME_HEADER_LENGTH, feed->sst_request.length - FRAME_HEADER_LENGTH);
    }
    pthread_mutex_unlock(&feed->lock);
    return known;
}

// Runs on the reader's thread, which must not wait for the socket. A sidecar that took another's place gets the same request.
bool sst_ask(struct provider *p) {
    struct feed *feed = p->feed;
    pthread_mutex_lock(&feed->lock);
    const bool first = !feed->sst_asked;
    if (first) {
        frame_out_free(&feed->sst_request);
        feed->sst_asked = !feed->closed;
    }
    pthread_mutex_unlock(&feed->lock);
    struct frame_out out = {0};
    if (!first && sst_make_request(p, &out)) {
        session_post_frame(p, &out);
    }
    frame_out_free(&out);
    return first;
}

// A new sidecar knows by it whose request is being served: docs/internals/formats.md, HELLO.
static uint32_t request_mark(const void *request, size_t length) {
    const uint32_t mark = (uint32_t)XXH3_64bits(request, length) & ((1u << FRAME_HELLO_MARK_BITS) - 1);
    return mark ? mark : 1;
}

void sst_donation_asked(struct provider *p, const void *request, size_t length) {
    pthread_mutex_lock(&p->feed->lock);
    p->feed->donation_mark = request_mark(request, length);
    p->feed->donations++;
    p->feed->donates = !p->feed->closed;
    pthread_mutex_unlock(&p->feed->lock);
}

void sst_post_unheard_end(struct provider *p) {
    struct frame_out end = {0};
    pthread_mutex_lock(&p->feed->lock);
    if (atomic_load(&p->session->fd) >= 0) {
        end = p->feed->unheard_end;
        p->feed->unheard_end = (struct frame_out){0};
    }
    pthread_mutex_unlock(&p->feed->lock);
    if (end.length > 0) {
        session_post_frame(p, &end);
    }
    frame_out_free(&end);
}

void sst_answered(struct provider *p, uint16_t type, int32_t status) {
    const bool received = type == FRAME_SST_RECEIVED && status == WSREP_OK;
    if (!received && type != FRAME_SST_SENT) {
        return; // causal reads get their answers here, too
    }
    struct feed *feed = p->feed;
    pthread_mutex_lock(&feed->lock);
    feed->sst_asked &= !received;
    feed->donates &= received;
    pthread_mutex_unlock(&feed->lock);
}
