// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

#include "retry_notice.h"

#include "base/frames.h"
#include "base/provider.h"
#include "room.h"
#include "session.h"

#include <stdio.h>
#include <sys/socket.h>

static struct {
    pthread_mutex_t lock; // no other is taken under it
    bool is_set;          // ever
    int64_t seqno;
    char reason[256];
} notice = {.lock = PTHREAD_MUTEX_INITIALIZER};

void retry_notice_set(int64_t seqno, const char *reason) {
    pthread_mutex_lock(&notice.lock);
    notice.is_set = true;
    notice.seqno = seqno;
    snprintf(notice.reason, sizeof notice.reason, "%s", reason);
    pthread_mutex_unlock(&notice.lock);
}

void retry_notice_send(struct provider *p) {
    struct frame_out out;
    frame_begin(&out, FRAME_RETRY, 0);
    pthread_mutex_lock(&notice.lock);
    const bool is_set = notice.is_set;
    frame_put_u64(&out, (uint64_t)notice.seqno);
    frame_put_text(&out, notice.reason);
    pthread_mutex_unlock(&notice.lock);

    struct session *s = p->session;
    pthread_mutex_lock(&s->write_lock);
    const int fd = atomic_load_explicit(&s->fd, memory_order_relaxed);
    if (is_set && fd >= 0 && room_is_known() && frame_end(&out)) {
        (void)!send(fd, out.bytes, out.length, MSG_DONTWAIT | MSG_NOSIGNAL); // a full socket takes nothing of it, and the next one is soon
    }
    pthread_mutex_unlock(&s->write_lock);
    frame_out_free(&out);
}
