// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

#include "views.h"

#include "applier.h"
#include "base/frames.h"
#include "base/provider.h"
#include "ddl_repeat.h"
#include "event_scheduler.h"
#include "key_step.h"
#include "order/event.h"
#include "order/feed.h"
#include "order/outcomes.h"
#include "order/shield.h"
#include "order/uncompared.h"
#include "order/votes.h"
#include "short_uuids.h"
#include "startup.h"

#include <stdio.h>
#include <stdlib.h>

static bool changes_order(const struct event *event) {
    return event->view->status == WSREP_VIEW_PRIMARY && !(event->view_flags & (FRAME_VIEW_NOT_CHANGED | FRAME_VIEW_SYNTHETIC));
}

static void start_order_at(struct provider *p, int64_t seqno) {
    atomic_store(&p->lost, INT64_MAX);
    if (monitor_reached(&p->apply) != seqno || monitor_reached(&p->commit) != seqno) {
        monitor_reset(&p->commit, seqno);
        monitor_reset(&p->apply, seqno);
        shield_reset(p->shield, seqno);
    }
}

static wsrep_status_t give_to_server(struct provider *p, const struct event *event, void *recv_ctx) {
    const wsrep_view_info_t *view = event->view;
    startup_over(p); // with its first view the server opens its engines
    if (p->args.view_cb(p->args.app_ctx, recv_ctx, view, NULL, 0) == WSREP_CB_SUCCESS) {
        return WSREP_OK;
    }
    provider_lose(p, event->seqno + !changes_order(event)); // any other only says where the server is
    char reason[80];
    snprintf(reason, sizeof reason, "its server could not take over view %lld", (long long)view->view);
    feed_give_up(p, reason);
    return WSREP_OK;
}

wsrep_status_t views_handle(struct provider *p, struct event *event, void *recv_ctx) {
    const wsrep_view_info_t *view = event->view;
    const bool synthetic = event->view_flags & FRAME_VIEW_SYNTHETIC;
    const bool primary = view->status == WSREP_VIEW_PRIMARY;
    if (primary) {
        debug_sync(&p->debug_sync, DEBUG_SYNC_PROCESS_PRIMARY_CONFIGURATION);
        short_uuids_follow(view);
        key_step_follow(view);
        event_scheduler_follow(view);
    }
    event->view->proto_ver = key_step_protocol_for_server(p, view->proto_ver);
    if (event->view_flags & FRAME_VIEW_CONNECTED) {
        if (changes_order(event)) {
            start_order_at(p, event->seqno - 1);
        }
        if (p->args.connected_cb(p->args.app_ctx, view) != WSREP_CB_SUCCESS) {
            feed_give_up(p, "its server refuses the connection, as its own id in the view is not the one that it had");
            return WSREP_OK;
        }
    } else if (!synthetic) {
        applier_await(p, event->after, recv_ctx);
    }
    if (event->view_flags & FRAME_VIEW_NOT_CHANGED) {
        return WSREP_OK;
    }
    if (synthetic && primary) {
        start_order_at(p, event->seqno);
    }
    const wsrep_gtid_t position = {view->state_id.uuid, event->seqno - changes_order(event)};
    if (event->starts) {
        ddl_repeat_begin_at(p, &position);
        uncompared_load(p);
        event_scheduler_begin_at(p, &position);
    }
    const wsrep_status_t result = give_to_server(p, event, recv_ctx);
    if (event->starts && !atomic_load(&p->inconsistent)) {
        ddl_repeat_run(p, recv_ctx);
    }
    if (primary) {
        outcomes_settle_postponed(p, &position);
    }
    if (changes_order(event)) {
        monitor_leave(&p->commit, event->seqno);
        monitor_leave(&p->apply, event->seqno);
    }
    return result;
}

// The server waits for this one after disconnect(), for as long as it takes. Not primary, as Galera has it: "disconnected" would show in
// the server's wsrep_cluster_status.
wsrep_status_t views_final(struct provider *p, void *recv_ctx, int64_t seqno) {
    wsrep_view_info_t view = {.view = WSREP_SEQNO_UNDEFINED, .status = WSREP_VIEW_NON_PRIMARY, .my_idx = -1};
    pthread_mutex_lock(&p->lock);
    view.state_id.uuid = p->group;
    view.state_id.seqno = seqno;
    view.capabilities = WSREP_CAPABILITIES;
    view.proto_ver = key_step_protocol_for_server(p, p->view ? p->view->proto_ver : p->args.proto_ver);
    free(p->view);
    p->view = NULL;
    pthread_mutex_unlock(&p->lock);
    votes_forget(p);
    startup_over(p);
    if (p->args.view_cb(p->args.app_ctx, recv_ctx, &view, NULL, 0) != WSREP_CB_SUCCESS) {
        provider_log(p, WSREP_LOG_WARN, "The server did not accept the final view");
    }
    return WSREP_OK;
}
