// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

#include "waits.h"

#include "base/frames.h"
#include "base/park.h"
#include "order/passing.h"
#include "session/calls.h"
#include "session/session.h"

// Nobody wakes a client that is killed, or whose locks an applier needs. So it looks, soon at first.
#define FIRST_LOOK MS
#define STUCK_AFTER (2 * MS)
#define LOOK_PERIOD_MAX (32 * MS)

static int64_t next_look(int64_t *period, int64_t deadline) {
    const int64_t at = now_ns() + *period;
    *period = *period < LOOK_PERIOD_MAX ? 2 * *period : *period;
    return at < deadline ? at : deadline;
}

static enum wait_end look(struct provider *p, void *session, bool is_stuck, int64_t deadline) {
    const enum wait_end end = client_server->look(session, is_stuck);
    return end != WAIT_OVER ? end : !p->primary || p->closing ? WAIT_CUT_OFF : now_ns() >= deadline ? WAIT_TIMED_OUT : WAIT_OVER;
}

enum wait_end await_appliers(struct provider *p, void *session, int64_t seqno, int64_t deadline) {
    enum wait_end end = WAIT_OVER;
    int64_t period = FIRST_LOOK;
    for (int64_t before; end == WAIT_OVER && (before = monitor_reached(&p->apply)) < seqno;) {
        if (monitor_wait(&p->apply, &(struct waiter){0}, seqno, next_look(&period, deadline)) != MONITOR_ENTERED) {
            end = look(p, session, period > STUCK_AFTER && monitor_reached(&p->apply) == before, deadline);
        }
    }
    return end == WAIT_OVER && has_plugin() && seqno >= p->lost ? WAIT_CUT_OFF : end;
}

enum wait_end await_open_ddl(struct provider *p, void *session, int64_t seqno, int64_t deadline) {
    enum wait_end end = WAIT_OVER;
    int64_t period = FIRST_LOOK;
    while (end == WAIT_OVER && !passing_await(p->passing, DDL_WAIT_TO_READ, seqno, next_look(&period, deadline))) {
        end = look(p, session, false, deadline);
    }
    return end;
}

enum wait_end await_sidecar(struct provider *p, void *session, struct frame_out *frame, int64_t deadline, wsrep_status_t *status,
                            int64_t *value) {
    struct call call = {0};
    enum wait_end end = p->primary && session_begin_call(p, frame, &call) == WSREP_OK ? WAIT_OVER : WAIT_CUT_OFF;
    int64_t period = FIRST_LOOK;
    for (uint32_t state; end == WAIT_OVER && (state = call.state) != CALL_DONE;) {
        park(&call.state, state, next_look(&period, deadline));
        end = call.state == CALL_DONE ? WAIT_OVER : look(p, session, false, deadline);
        if (end != WAIT_OVER) {
            call_await(p, &call, 0); // which takes the call back
        }
    }
    *status = (wsrep_status_t)call.status;
    *value = call.value;
    call_clear(&call);
    frame_out_free(frame);
    return end;
}
