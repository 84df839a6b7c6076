// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

#include "grace.h"

#include "base/park.h"
#include "base/provider.h"
#include "order/event.h"
#include "order/feed.h"
#include "order/transfers.h"
#include "session/calls.h"
#include "session/session.h"
#include "session/status.h"

#include <stdlib.h>

// The server is told that it is alone.
static void views_lost(struct provider *p) {
    if (sst_is_asked(p)) {
        return; // it was in no primary view, and waits for a snapshot in the middle of its start
    }
    struct event *event = event_new(EVENT_VIEW, 0);
    if (!event) {
        return;
    }
    const int64_t after = atomic_load(&p->session->received);
    pthread_mutex_lock(&p->lock);
    const wsrep_view_info_t *last = p->view;
    const bool known = last && last->my_idx >= 0;
    wsrep_view_info_t *view = known ? calloc(1, sizeof *view) : NULL;
    if (view) {
        view->state_id.uuid = last->state_id.uuid;
        view->state_id.seqno = after;
        view->view = WSREP_SEQNO_UNDEFINED;
        view->status = WSREP_VIEW_NON_PRIMARY;
        view->capabilities = last->capabilities;
        view->memb_num = 1;
        view->proto_ver = last->proto_ver;
        view->members[0] = last->members[last->my_idx];
    }
    pthread_mutex_unlock(&p->lock);
    if (!view) {
        event_free(event);
        return;
    }
    event->view = view;
    event->after = after;
    feed_push(p, event);
}

void session_report_lost(struct provider *p) {
    struct session *s = p->session;
    pthread_mutex_lock(&s->lock);
    const bool lost = s->ever_up && now_ns() >= s->down_since + p->options.sidecar_grace;
    pthread_mutex_unlock(&s->lock);
    if (!lost || s->lost_reported) {
        return;
    }
    s->lost_reported = true;
    atomic_store(&p->primary, false);
    status_forget(p);
    if (atomic_load(&p->closing)) {
        feed_push_final(p);
    } else {
        provider_log(p, WSREP_LOG_WARN,
            "The sidecar did not come back within carillon.sidecar_grace (%lld ms): this node is not in the primary "
                     "component until it does", (long long)(p->options.sidecar_grace / MS));
        views_lost(p);
    }
    session_fail_calls(p);
    calls_kick_all(p->calls);
}
