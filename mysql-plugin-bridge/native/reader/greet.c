// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

#include "greet.h"

#include "base/frames.h"
#include "base/log_encryption.h"
#include "base/park.h"
#include "base/provider.h"
#include "base/scheduler_role.h"
#include "grace.h"
#include "order/feed.h"
#include "order/passing.h"
#include "order/progress.h"
#include "order/transfers.h"
#include "session/calls.h"
#include "session/child.h"
#include "session/ddl_report.h"
#include "session/health.h"
#include "session/identity.h"
#include "session/isolation.h"
#include "session/read_lease.h"
#include "session/reconnect.h"
#include "session/room.h"
#include "session/server_frame.h"
#include "session/session.h"
#include "session/silence.h"
#include "write_set/write_set.h"

#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/socket.h>

#define WELCOME_TIMEOUT (60 * SECOND)
#define END_TIMEOUT (3 * SECOND) // a child serves one connection, and ends with it; calls wait for the next one

// Calls that can be repeated go to a new sidecar; the id of each is in its frame.
static bool repeat_calls(struct provider *p, int fd) {
    struct ws_bytes all = {0};
    pthread_mutex_lock(&p->calls->lock);
    for (uint32_t i = 0; i < p->calls->capacity; i++) {
        struct call *call = p->calls->slots[i];
        if (call && call->frame) {
            uint8_t *at = realloc(all.at, all.length + call->frame->length);
            if (at) {
                all.at = at;
                memcpy(all.at + all.length, call->frame->bytes, call->frame->length);
                all.length += call->frame->length;
                call->sent = true;
            }
        }
    }
    pthread_mutex_unlock(&p->calls->lock);
    struct iovec iov = {.iov_base = all.at, .iov_len = all.length};
    const bool ok = all.length == 0 || session_write(p->session, fd, &iov, 1);
    free(all.at);
    return ok;
}

static bool build_hello(struct provider *p, struct frame_out *out, int64_t *released) {
    struct session *s = p->session;
    wsrep_uuid_t group;
    provider_group(p, &group);
    *released = progress_released(p, false);
    const int64_t position = provider_released(p);
    const bool known = position >= 0;
    const bool settled = !atomic_load(&p->inconsistent); // or what it was given may still be committed, or not
    pthread_mutex_lock(&p->feed->lock);
    const int64_t received = p->feed->fed ? atomic_load(&s->received) : WSREP_SEQNO_UNDEFINED;
    const uint32_t gives = FRAME_HELLO_GIVES_SNAPSHOT | p->feed->donation_mark << FRAME_HELLO_MARK_SHIFT;
    const uint32_t flags = (p->feed->sst_asked ? FRAME_HELLO_AWAITS_SNAPSHOT : 0) | (p->feed->donates ? gives : 0);
    frame_out_free(&p->feed->unheard_end);
    pthread_mutex_unlock(&p->feed->lock);
    frame_begin(out, FRAME_HELLO, 0);
    frame_put_u32(out, FRAME_PROTOCOL);
    const wsrep_uuid_t id = session_id(s);
    frame_put(out, id.data, sizeof id.data);
    frame_put_u32(out, (uint32_t)getpid());
    frame_put_text(out, p->args.node_name);
    frame_put_text(out, p->args.node_address);
    frame_put_text(out, p->args.node_incoming);
    frame_put_text(out, p->args.data_dir);
    pthread_mutex_lock(&p->options.lock);
    frame_put_text(out, p->options.for_sidecar);
    pthread_mutex_unlock(&p->options.lock);
    frame_put(out, known ? group.data : p->start.uuid.data, sizeof group.data);
    frame_put_u64(out, (uint64_t)(!settled ? WSREP_SEQNO_UNDEFINED : known ? position : p->start.seqno));
    frame_put_u64(out, (uint64_t)received);
    frame_put_u64(out, (uint64_t)*released);
    const size_t count_at = out->length;
    frame_put_u32(out, 0);
    uint32_t count = 0;
    pthread_mutex_lock(&p->calls->lock);
    for (uint32_t i = 0; i < p->calls->capacity; i++) {
        const struct call *call = p->calls->slots[i];
        if (call && call->sent && !call->frame) {
            frame_put_u64(out, call->id);
            count++;
        }
    }
    pthread_mutex_unlock(&p->calls->lock);
    log_keys_put(out);
    if (!out->failed) {
        put_u32(out->bytes + count_at, count);
        put_u16(out->bytes + 6, (uint16_t)flags);
    }
    return frame_end(out);
}

static bool send_connect_again(struct provider *p, int fd) {
    struct frame_out out = {0};
    bool wanted = false;
    pthread_mutex_lock(&p->lock);
    if (p->connected && !atomic_load(&p->closing) && !atomic_load(&p->inconsistent)) {
        wanted = true;
        frame_begin(&out, FRAME_CONNECT, UINT64_MAX); // nobody waits; dispatch logs a refusal
        frame_put_text(&out, p->cluster_name);
        frame_put_text(&out, p->cluster_url);
        frame_put_text(&out, p->donor);
        frame_put_u8(&out, 0);
    }
    pthread_mutex_unlock(&p->lock);
    bool ok = true;
    if (wanted) {
        ok = frame_end(&out);
        if (ok && !p->session->lost_reported) {
            put_u16(out.bytes + 6, FRAME_CONNECT_AGAIN); // one that still serves this server goes on, and the server knows of nothing
        }
        struct iovec iov = {.iov_base = out.bytes, .iov_len = out.length};
        ok = ok && session_write(p->session, fd, &iov, 1);
        frame_out_free(&out);
    }
    return ok;
}

// Reads one whole frame into the buffer (only WELCOME may be expected); what follows it stays there. Length, or 0.
static size_t read_first_frame(struct provider *p, int fd, size_t *filled, char *reason, size_t reason_size) {
    struct session *s = p->session;
    const int64_t timeout = s->child_served ? END_TIMEOUT : WELCOME_TIMEOUT;
    silence_heard(&s->silence, now_ns());
    *filled = 0;
    for (;;) {
        if (*filled >= FRAME_HEADER_LENGTH) {
            const uint32_t length = get_u32(s->buffer);
            if (length < FRAME_HEADER_LENGTH || length > FRAME_LENGTH_MAX || get_u16(s->buffer + 4) != FRAME_WELCOME) {
                snprintf(reason, reason_size, "the process that listens at %s is no sidecar of this version", s->socket_path);
                return 0;
            }
            if (*filled >= length) {
                return length;
            }
        }
        session_report_lost(p);
        const int ready = session_sleep(s, fd, 50);
        if (ready < 0) {
            snprintf(reason, reason_size, "stopped");
            return 0;
        }
        if (ready == 0) {
            if (silence_look(&s->silence, now_ns(), timeout) != SILENCE_HANGS) {
                continue;
            }
            snprintf(reason, reason_size, "the sidecar at %s did not answer within %lld s", s->socket_path, (long long)(timeout / SECOND));
            if (s->child_served) {
                child_end_hanging(p, timeout);
            }
            return 0;
        }
        const ssize_t n = recv(fd, s->buffer + *filled, SESSION_BUFFER_LENGTH - *filled, 0);
        if (n == 0 || (n < 0 && errno != EAGAIN && errno != EINTR)) {
            snprintf(reason, reason_size, "the sidecar at %s closed the connection before its welcome", s->socket_path);
            return 0;
        }
        if (n > 0) {
            *filled += (size_t)n;
        }
    }
}

enum greet_result session_greet(struct provider *p, int fd, size_t *filled, char *reason, size_t reason_size) {
    struct session *s = p->session;
    struct frame_out hello = {0};
    int64_t released = -1;
    if (!build_hello(p, &hello, &released)) {
        snprintf(reason, reason_size, "HELLO could not be built: %zu bytes", hello.length);
        frame_out_free(&hello);
        return GREET_REFUSED;
    }
    struct iovec iov = {.iov_base = hello.bytes, .iov_len = hello.length};
    const bool sent = session_write(p->session, fd, &iov, 1);
    snprintf(reason, reason_size, "the sidecar at %s closed the connection before its welcome", s->socket_path);
    frame_out_free(&hello);
    const size_t length = sent ? read_first_frame(p, fd, filled, reason, reason_size) : 0;
    if (!length) {
        return GREET_AGAIN;
    }
    struct frame_in in = {.at = s->buffer + FRAME_HEADER_LENGTH, .end = s->buffer + length};
    const int32_t status = (int32_t)frame_get_u32(&in);
    char *message = frame_get_text(&in);
    size_t options_length;
    const char *options = frame_get_str(&in, &options_length);
    size_t version_length;
    const char *version = frame_get_str(&in, &version_length);
    if (!frame_read(&in) || status != WSREP_OK) {
        snprintf(reason, reason_size, "%s", message && *message ? message : "the sidecar's welcome is malformed");
        free(message);
        return GREET_REFUSED;
    }
    free(message);
    const uint16_t takes = get_u16(s->buffer + 6);
    if ((takes & FRAME_WELCOME_REQUIRED) != FRAME_WELCOME_REQUIRED) {
        snprintf(reason, reason_size, "the sidecar at %s is from before Carillon 1.0.0: upgrade it to 1.0.0 first", s->socket_path);
        return GREET_REFUSED;
    }
    log_encryption_set(takes & FRAME_WELCOME_ENCRYPTS_LOG);
    options_keep(&p->options, options, options_length);
    char sidecar[64];
    snprintf(sidecar, sizeof sidecar, "%.*s", (int)(version_length < sizeof sidecar ? version_length : sizeof sidecar - 1), version);
    *filled -= length;
    memmove(s->buffer, s->buffer + length, *filled);

    passing_hear(p->passing, (struct ddl_in_group){-1, -1, -1}); // this sidecar tells what it knows
    room_forget();
    scheduler_role_name(false);
    if (takes & FRAME_WELCOME_TAKES_LOCKS) {
        read_lease_begin(p);
    } else {
        s->knows_locks = false;
    }
    pthread_mutex_lock(&p->feed->lock);
    p->feed->epoch++;
    p->feed->consumed = 0;
    pthread_mutex_unlock(&p->feed->lock);
    pthread_mutex_lock(&s->write_lock);
    s->released_sent = released;
    s->consumed_sent = 0;
    s->takes_stalls = takes & FRAME_WELCOME_TAKES_STALLS;
    s->takes_outcomes = takes & FRAME_WELCOME_TAKES_OUTCOMES;
    s->takes_ddl = !has_plugin();
    const bool again = describe_server(p, fd) && ddl_report_greet(p, fd) && (!s->ever_up || send_connect_again(p, fd));
    const bool ok = again && repeat_calls(p, fd);
    if (ok) {
        atomic_store(&s->fd, fd);
        isolation_fd(s->isolation_slot, fd);
    }
    pthread_mutex_unlock(&s->write_lock);
    if (!ok) {
        snprintf(reason, reason_size, "the sidecar at %s closed the connection after its welcome", s->socket_path);
        return GREET_AGAIN;
    }
    if (reconnect_began(&s->reconnect, now_ns())) {
        provider_log(p, WSREP_LOG_INFO, "Connected to the sidecar at %s, version %s", s->socket_path, sidecar);
    }
    ddl_report_repeat(p);
    sst_post_unheard_end(p);
    s->lost_reported = false;
    s->child_served = !s->external;
    session_set_state(s, SESSION_UP, NULL);
    health_begin(p);
    channel_watch_begin(p);
    return GREET_OK;
}

