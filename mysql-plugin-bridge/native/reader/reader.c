// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

// Reads the sidecar's frames, and hands each to what acts upon it (docs/internals/formats.md).
// Here, too: answers to calls, and lines for the log.
#include "reader.h"

#include "base/frames.h"
#include "base/park.h"
#include "base/provider.h"
#include "base/scheduler_role.h"
#include "client/named_locks.h"
#include "guard/guard.h"
#include "incoming.h"
#include "keys/generated_keys.h"
#include "order/feed.h"
#include "order/progress.h"
#include "order/shield.h"
#include "order/transfers.h"
#include "session/allowlist.h"
#include "session/calls.h"
#include "session/gather.h"
#include "session/post.h"
#include "session/reconnect.h"
#include "session/room.h"
#include "session/session.h"
#include "session/silence.h"
#include "session/status.h"
#include "write_set/write_set.h"

#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/socket.h>

// A second from the question on: a shorter grace is meant for a sidecar that is gone.
#define ANSWER_TIMEOUT_MIN (1 * SECOND + SILENCE_LOOK_MS * MS)
#define ENTRY_TIMEOUT (60 * SECOND) // whose server has nothing to lose yet may be long at its log, or at its own code

enum {
    PROGRESS_MS = 20,
    PEER_IP_MAX = 63 // more than any address of IPv6 with its zone
};

// Statuses go on to the server as they are.
static bool is_status(int32_t status) { return status >= WSREP_OK && status <= WSREP_NOT_ALLOWED; }

static bool on_rejected(struct incoming *f) {
    struct provider *p = f->p;
    const int32_t status = (int32_t)frame_get_u32(&f->in);
    size_t length;
    const char *reason = frame_get_str(&f->in, &length);
    struct call *call;
    if (!frame_read(&f->in) || !is_status(status) || !calls_answer(p->calls, f->id, FRAME_VERDICT, &call)) {
        return false;
    }
    if (status == WSREP_WARNING) {
        shield_doubt(p->shield, calls_latest(p->calls));
    }
    if (!call) {
        return true;
    }
    provider_log(p, WSREP_LOG_DEBUG, "Write set rejected (%d): %.*s", status, (int)length, reason);
    if (call->abandoned) {
        struct orphan *orphan = (struct orphan *)call;
        if (orphan->hear_answer) {
            call->seqno = WSREP_SEQNO_UNDEFINED;
            call->lost = f->flags & FRAME_REJECTED_LOST;
            orphan->hear_answer(orphan);
        }
        ws_free(&orphan->ws);
        free(orphan);
        return true;
    }
    call->status = status == WSREP_OK ? WSREP_CONN_FAIL : status;
    call->lost = f->flags & FRAME_REJECTED_LOST;
    call_done(call);
    return true;
}

static bool on_result(struct incoming *f) {
    const int32_t status = (int32_t)frame_get_u32(&f->in);
    const int64_t value = (int64_t)frame_get_u64(&f->in);
    struct frame_in at_text = f->in;
    char *text = frame_get_text(&f->in);
    struct call *call;
    if (!frame_read(&f->in) || !is_status(status) || !calls_answer(f->p->calls, f->id, FRAME_RESULT, &call)) {
        free(text);
        return false;
    }
    if (!call) {
        if (status != WSREP_OK && f->id == UINT64_MAX) {
            provider_log(f->p, WSREP_LOG_WARN, "The new sidecar could not join the group again: %s", text);
        }
        free(text);
        return true;
    }
    call->status = status;
    call->value = value;
    call->text = text;
    call->text_length = frame_get_u32(&at_text);
    sst_answered(f->p, get_u16(call->frame->bytes + 4), status);
    call_done(call);
    return true;
}

static bool on_status_reply(struct incoming *f) {
    const uint8_t *body = f->in.at;
    const size_t length = (size_t)(f->in.end - body);
    struct call *call;
    if (!status_read(&f->in, NULL) || !frame_read(&f->in) || !calls_answer(f->p->calls, f->id, FRAME_STATUS_REPLY, &call)) {
        return false;
    }
    status_keep_reply(f->p, body, length);
    if (call) {
        call->status = WSREP_OK;
        call_done(call);
    }
    return true;
}

static bool on_log(struct incoming *f) {
    uint32_t level = frame_get_u32(&f->in);
    size_t length;
    const char *text = frame_get_str(&f->in, &length);
    if (!frame_read(&f->in)) {
        return false;
    }
    if (level < WSREP_LOG_ERROR || level > WSREP_LOG_DEBUG) {
        level = WSREP_LOG_ERROR; // FATAL is for the provider to say
    }
    provider_log(f->p, (wsrep_log_level_t)level, "%.*s", (int)length, text);
    return true;
}

static bool on_facts_of_others(struct incoming *f) {
    size_t length;
    const char *lines = frame_get_str(&f->in, &length);
    if (!frame_read(&f->in)) {
        return false;
    }
    guard_hear_facts(lines, length);
    return true;
}

static bool on_room(struct incoming *f) {
    const int64_t for_writes = (int64_t)frame_get_u64(&f->in);
    const int64_t for_deletes = (int64_t)frame_get_u64(&f->in);
    size_t length;
    const char *nodes = frame_get_str(&f->in, &length);
    if (!frame_read(&f->in)) {
        return false;
    }
    room_hear(for_writes, for_deletes, nodes, length);
    return true;
}

static bool on_takeover(struct incoming *f) {
    if (!frame_read(&f->in)) {
        return false;
    }
    generated_keys_take_over(now_ns());
    return true;
}

static bool on_runs_events(struct incoming *f) {
    const bool is_named = frame_get_u8(&f->in);
    if (!frame_read(&f->in)) {
        return false;
    }
    scheduler_role_name(is_named);
    return true;
}

static bool on_locks_known(struct incoming *f) {
    const bool are_known = frame_get_u8(&f->in);
    if (!frame_read(&f->in)) {
        return false;
    }
    f->p->session->knows_locks = are_known;
    return true;
}

static bool on_locks_lost(struct incoming *f) {
    if (!frame_read(&f->in)) {
        return false;
    }
    named_locks_lose(f->p);
    return true;
}

static bool on_peer(struct incoming *f) {
    char *ip = frame_get_text(&f->in);
    if (!frame_read(&f->in) || strlen(ip) > PEER_IP_MAX) {
        free(ip);
        return false;
    }
    allowlist_ask(f->p, f->id, ip);
    return true;
}

static bool on_released_wanted(struct incoming *f) {
    const int64_t seqno = (int64_t)frame_get_u64(&f->in);
    if (!frame_read(&f->in)) {
        return false;
    }
    atomic_store(&f->p->session->wanted, seqno);
    session_released(f->p);
    return true;
}

static bool on_fragment_done(struct incoming *f) {
    frame_get_u32(&f->in);
    if (!frame_read(&f->in)) {
        return false;
    }
    calls_fragment_done(f->p->calls, f->id);
    return true;
}

static bool act(struct incoming *f) {
    const bool fed = f->type >= FRAME_VERDICT && f->type <= FRAME_AHEAD_DROPPED;
    if (fed && f->p->session->partial && f->type != FRAME_WRITE_SET_PART) {
        return false; // nothing of the feed comes between the parts of a write set
    }
    switch (f->type) {
    case FRAME_VERDICT: return on_verdict(f);
    case FRAME_WRITE_SET: return on_write_set(f);
    case FRAME_WRITE_SET_PART: return on_write_set_part(f);
    case FRAME_SKIP: return on_skip(f);
    case FRAME_AHEAD: return on_ahead(f);
    case FRAME_AHEAD_DROPPED: return on_ahead_dropped(f);
    case FRAME_RESULT: return on_result(f);
    case FRAME_REJECTED: return on_rejected(f);
    case FRAME_FRAGMENT_DONE: return on_fragment_done(f);
    case FRAME_STATUS_REPLY: return on_status_reply(f);
    case FRAME_LOG: return on_log(f);
    case FRAME_PEER: return on_peer(f);
    case FRAME_RELEASED_WANTED: return on_released_wanted(f);
    case FRAME_OPTIONS_CHANGED: return on_options_changed(f);
    case FRAME_SUCCESS_AGREED: return on_success_agreed(f);
    case FRAME_GTID_DOMAIN: return on_gtid_domain(f);
    case FRAME_DDL_IN_GROUP: return on_ddl_in_group(f);
    case FRAME_FACTS_OF_OTHERS: return on_facts_of_others(f);
    case FRAME_ROOM: return on_room(f);
    case FRAME_TAKEOVER: return on_takeover(f);
    case FRAME_RUNS_EVENTS: return on_runs_events(f);
    case FRAME_LOCKS_KNOWN: return on_locks_known(f);
    case FRAME_LOCKS_LOST: return on_locks_lost(f);
    case FRAME_VIEW: return on_view(f);
    case FRAME_STATE_REQUEST: return on_state_request(f);
    case FRAME_DONATE: return on_donate(f);
    case FRAME_SYNCED: return on_synced(f);
    case FRAME_STATE: return on_state(f);
    case FRAME_FINAL: return on_final(f);
    case FRAME_INCONSISTENT: return on_inconsistent(f);
    default: return false;
    }
}

bool dispatch(struct provider *p, const uint8_t *frame, size_t length, char *reason, size_t reason_size) {
    struct incoming f = {.p = p,
                         .in = {.at = frame + FRAME_HEADER_LENGTH, .end = frame + length},
                         .type = get_u16(frame + 4),
                         .flags = get_u16(frame + 6),
                         .id = get_u64(frame + 8),
                         .length = length,
                         .missing = WSREP_SEQNO_UNDEFINED};
    if (!act(&f)) {
        if (f.missing >= 0) {
            snprintf(reason, reason_size, "it did not send seqno %lld", (long long)f.missing);
            return false;
        }
        snprintf(reason, reason_size, "a frame of type %u and %zu bytes is unknown or malformed, or memory ran out", f.type, length);
        return false;
    }
    return true;
}

static bool progress_due(struct provider *p) {
    struct session *s = p->session;
    if (pthread_mutex_trylock(&s->write_lock) != 0) {
        return true; // whoever sends may wait for a sidecar that hangs, which only this thread can find
    }
    const int64_t released_sent = s->released_sent;
    const uint64_t consumed_sent = s->consumed_sent;
    pthread_mutex_unlock(&s->write_lock);
    pthread_mutex_lock(&p->feed->lock);
    const bool feed_due = p->feed->consumed != consumed_sent || p->feed->length > 0;
    pthread_mutex_unlock(&p->feed->lock);
    return feed_due || atomic_load(&s->posts.present) || released_sent < atomic_load(&s->received);
}

// Nothing came. Asks for the status where that lasts, which every sidecar answers at once. False: this one did not.
static bool still_answers(struct provider *p, char *reason, size_t reason_size) {
    struct session *s = p->session;
    const int64_t grace = p->options.sidecar_grace < ANSWER_TIMEOUT_MIN ? ANSWER_TIMEOUT_MIN : p->options.sidecar_grace;
    const int64_t timeout = atomic_load(&p->primary) || grace > ENTRY_TIMEOUT ? grace : ENTRY_TIMEOUT;
    const enum silence_result result = silence_look(&s->silence, now_ns(), timeout);
    if (result == SILENCE_ASK) {
        uint8_t frame[FRAME_HEADER_LENGTH];
        frame_header(frame, sizeof frame, FRAME_STATUS, 0); // nobody waits: the reply is kept for whoever asks next
        session_post(p, frame, sizeof frame);
    }
    if (result != SILENCE_HANGS) {
        return true;
    }
    s->unanswered = timeout;
    snprintf(reason, reason_size, "it hangs: no answer for %lld ms", (long long)(timeout / MS));
    return false;
}

void session_read(struct provider *p, int fd, size_t filled, char *reason, size_t reason_size) {
    struct session *s = p->session;
    int64_t report_at = now_ns();
    silence_heard(&s->silence, report_at);
    for (;;) {
        size_t at = 0;
        while (filled - at >= FRAME_HEADER_LENGTH) {
            const uint32_t length = get_u32(s->buffer + at);
            if (length < FRAME_HEADER_LENGTH || length > FRAME_LENGTH_MAX) {
                snprintf(reason, reason_size, "a frame of %u bytes, allowed are %d to %d", length, FRAME_HEADER_LENGTH, FRAME_LENGTH_MAX);
                return;
            }
            if (filled - at < length) {
                break;
            }
            if (!dispatch(p, s->buffer + at, length, reason, reason_size)) {
                return;
            }
            at += length;
        }
        filled -= at;
        memmove(s->buffer, s->buffer + at, filled);
        feed_wake(p->feed); // also after a time without frames: the applier to which a run was left may be stuck
        gather_review(p);
        session_flush_posts(p);
        // By the clock, not only after a quiet time: steady writes, or a client that polls the status, leave no quiet time.
        const int64_t now = now_ns();
        session_progress(p, now >= report_at);
        if (now >= report_at) {
            report_at = now + PROGRESS_MS * MS;
        }
        ssize_t n = recv(fd, s->buffer + filled, SESSION_BUFFER_LENGTH - filled, 0);
        if (n < 0 && (errno == EAGAIN || errno == EINTR)) {
            if (reconnect_lasts(&s->reconnect, now_ns())) {
                provider_log(p, WSREP_LOG_INFO, "The connection to the sidecar at %s is stable again", s->socket_path);
            }
            const int ready = session_sleep(s, fd, progress_due(p) ? PROGRESS_MS : SILENCE_LOOK_MS);
            if (ready < 0) {
                snprintf(reason, reason_size, "stopped");
                return;
            }
            if (ready == 0) {
                session_progress(p, true);
                if (!still_answers(p, reason, reason_size)) {
                    return;
                }
            }
            continue;
        }
        if (n <= 0) {
            snprintf(reason, reason_size, n == 0 ? "it closed the connection" : "%s", strerror(errno));
            return;
        }
        filled += (size_t)n;
        silence_heard(&s->silence, now_ns());
    }
}
