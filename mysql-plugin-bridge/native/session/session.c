// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

// The connection to the sidecar as the rest of the provider uses it: sending and calls.
#include "session.h"

#include "base/park.h"
#include "base/provider.h"
#include "calls.h"

#include <errno.h>
#include <poll.h>
#include <stdlib.h>
#include <sys/socket.h>

enum { ROOM_LOOK_MS = 100 };

void session_set_state(struct session *s, enum session_state state, const char *failure) {
    pthread_mutex_lock(&s->lock);
    if (state == SESSION_DOWN && s->state == SESSION_UP) {
        s->down_since = now_ns() - s->unanswered;
    }
    s->state = state;
    if (state == SESSION_UP) {
        s->ever_up = true;
    }
    if (failure) {
        free(s->failure);
        s->failure = strdup(failure);
    }
    pthread_cond_broadcast(&s->changed);
    pthread_mutex_unlock(&s->lock);
}

// A sidecar that hangs reads nothing. Whoever waits for it then holds the lock that the leave needs, and gives up with the leave.
static bool await_room(struct session *s, int fd) {
    if (now_ns() >= atomic_load(&s->leave_by)) {
        return false;
    }
    struct pollfd wait = {.fd = fd, .events = POLLOUT};
    poll(&wait, 1, ROOM_LOOK_MS);
    return true;
}

bool session_write(struct session *s, int fd, struct iovec *iov, int count) {
    while (count > 0) {
        struct msghdr message = {.msg_iov = iov, .msg_iovlen = (size_t)count};
        ssize_t n = sendmsg(fd, &message, MSG_NOSIGNAL);
        if (n < 0) {
            if (errno == EINTR) {
                continue;
            }
            if (errno == EAGAIN && await_room(s, fd)) {
                continue;
            }
            return false;
        }
        while (count > 0 && (size_t)n >= iov->iov_len) {
            n -= (ssize_t)iov->iov_len;
            iov++;
            count--;
        }
        if (count > 0) {
            iov->iov_base = (char *)iov->iov_base + n;
            iov->iov_len -= (size_t)n;
        }
    }
    return true;
}

bool session_flush_gathered(struct provider *p, bool may_wait) {
    struct session *s = p->session;
    struct gathered *gathered = &s->gathered;
    const int fd = atomic_load_explicit(&s->fd, memory_order_relaxed);
    bool ok = true;
    if (fd >= 0 && gathered->length > 0) {
        // Stamped only now: a PROGRESS may have overtaken these frames, and the sidecar takes the latest number that it hears.
        const int64_t released = provider_released(p);
        for (size_t at = 0; at < gathered->length; at += get_u32(gathered->bytes + at)) {
            put_u64(gathered->bytes + at + FRAME_HEADER_LENGTH, (uint64_t)released);
        }
        if (may_wait) {
            ok = session_write(s, fd, &(struct iovec){.iov_base = gathered->bytes, .iov_len = gathered->length}, 1);
        } else {
            const ssize_t sent = send(fd, gathered->bytes, gathered->length, MSG_DONTWAIT | MSG_NOSIGNAL);
            if (sent < 0) {
                return false;
            }
            ok = sent == (ssize_t)gathered->length;
        }
        s->released_sent = released;
    }
    if (!ok) {
        shutdown(fd, SHUT_RDWR); // the reader finds out and cleans up
    }
    gathered->length = 0;
    atomic_store(&gathered->count, 0);
    atomic_store(&gathered->first_call, 0);
    return ok;
}

enum send_result session_send(struct provider *p, struct iovec *iov, int count, struct call *call) {
    struct session *s = p->session;
    pthread_mutex_lock(&s->write_lock);
    const int fd = atomic_load_explicit(&s->fd, memory_order_relaxed);
    if (fd < 0) {
        pthread_mutex_unlock(&s->write_lock);
        return SEND_DOWN;
    }
    if (call) {
        pthread_mutex_lock(&p->calls->lock);
        const bool sent_again = call->frame && call->sent;
        call->sent = true;
        pthread_mutex_unlock(&p->calls->lock);
        if (sent_again) {
            pthread_mutex_unlock(&s->write_lock);
            return SEND_OK; // by the reader, to a new sidecar
        }
    }
    const bool is_flushed = session_flush_gathered(p, true); // nothing overtakes them
    if (call && !call->frame) {
        // The frame of a CERTIFY begins with what is released here; see PROGRESS in session_progress.
        s->released_sent = provider_released(p);
        put_u64((uint8_t *)iov[0].iov_base + FRAME_HEADER_LENGTH, (uint64_t)s->released_sent);
    }
    const bool ok = is_flushed && session_write(s, fd, iov, count);
    if (!ok) {
        shutdown(fd, SHUT_RDWR); // the reader finds out and cleans up
    }
    pthread_mutex_unlock(&s->write_lock);
    return ok ? SEND_OK : SEND_BROKEN;
}

static void break_connection(struct provider *p) {
    struct session *s = p->session;
    pthread_mutex_lock(&s->write_lock);
    const int fd = atomic_load_explicit(&s->fd, memory_order_relaxed);
    if (fd >= 0) {
        shutdown(fd, SHUT_RDWR); // the reader finds out and cleans up
    }
    pthread_mutex_unlock(&s->write_lock);
}

enum send_result session_send_frame(struct provider *p, struct frame_out *frame) {
    if (!frame_end(frame)) {
        provider_log(p, WSREP_LOG_ERROR, "A frame of type %u and %zu bytes cannot be sent: it is longer than %d bytes, or memory ran out",
                     frame->bytes ? get_u16(frame->bytes + 4) : 0, frame->length, FRAME_LENGTH_MAX);
        return SEND_DOWN;
    }
    struct iovec iov = {.iov_base = frame->bytes, .iov_len = frame->length};
    return session_send(p, &iov, 1, NULL);
}

bool session_await(struct provider *p) {
    struct session *s = p->session;
    pthread_mutex_lock(&s->lock);
    while (s->state == SESSION_DOWN && !atomic_load(&p->closing)) {
        const int64_t deadline = s->down_since + p->options.sidecar_grace;
        if (now_ns() >= deadline) {
            break;
        }
        const struct timespec ts = {.tv_sec = deadline / SECOND, .tv_nsec = deadline % SECOND};
        pthread_cond_timedwait(&s->changed, &s->lock, &ts);
    }
    const bool up = s->state == SESSION_UP;
    pthread_mutex_unlock(&s->lock);
    return up;
}

wsrep_status_t session_begin_call(struct provider *p, struct frame_out *frame, struct call *call) {
    if (!frame_end(frame)) {
        return WSREP_SIZE_EXCEEDED;
    }
    call->frame = frame;
    if (!calls_register(p->calls, call)) {
        return WSREP_NODE_FAIL;
    }
    struct iovec iov = {.iov_base = frame->bytes, .iov_len = frame->length};
    if (session_send(p, &iov, 1, call) == SEND_DOWN) {
        // Sent with all the others when there is a sidecar again; or there was none for longer than calls are held,
        // and nobody is left to fail it.
        if (!session_await(p) && calls_withdraw(p->calls, call)) {
            return WSREP_CONN_FAIL;
        }
    }
    return WSREP_OK;
}

wsrep_status_t session_call(struct provider *p, struct frame_out *frame, struct call *call, int64_t deadline) {
    const wsrep_status_t status = session_begin_call(p, frame, call);
    return status != WSREP_OK ? status : call_await(p, call, deadline) ? (wsrep_status_t)call->status : WSREP_CONN_FAIL;
}

wsrep_status_t session_leave(struct provider *p, struct call *call, int64_t deadline) {
    struct frame_out out;
    frame_begin(&out, FRAME_DISCONNECT, 0);
    atomic_store(&p->session->leave_by, deadline);
    const wsrep_status_t status = session_call(p, &out, call, deadline);
    if (now_ns() >= deadline) {
        break_connection(p); // nothing of this membership may come after it is over
    }
    atomic_store(&p->session->leave_by, PARK_FOREVER);
    frame_out_free(&out);
    return status;
}

void session_fail_calls(struct provider *p) {
    for (uint32_t i = 0; i < p->calls->capacity; i++) {
        pthread_mutex_lock(&p->calls->lock);
        struct call *call = p->calls->slots[i];
        const uint64_t id = call && call->frame ? call->id : 0;
        pthread_mutex_unlock(&p->calls->lock);
        call = id ? calls_take(p->calls, id) : NULL;
        if (call) {
            call->status = WSREP_CONN_FAIL;
            call_done(call);
        }
    }
}

void session_end_reader(struct provider *p) {
    struct session *s = p->session;
    atomic_store(&s->stop, true);
    if (atomic_exchange(&s->reader_started, false)) {
        (void)!write(s->wake[1], "", 1);
        pthread_join(s->reader, NULL);
    }
}

int session_sleep(struct session *s, int fd, int ms) {
    struct pollfd fds[2] = {{.fd = s->wake[0], .events = POLLIN}, {.fd = fd, .events = POLLIN}};
    const int n = poll(fds, fd < 0 ? 1 : 2, ms);
    if (atomic_load(&s->stop)) {
        return -1;
    }
    if (n > 0 && fds[0].revents) {
        char drop[64];
        (void)!read(s->wake[0], drop, sizeof drop);
    }
    return fd >= 0 && n > 0 && fds[1].revents ? 1 : 0;
}
