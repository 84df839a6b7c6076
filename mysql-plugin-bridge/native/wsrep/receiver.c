// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

// What the threads do that the server lends to recv().
#include "api.h"
#include "applier.h"
#include "base/provider.h"
#include "client/lock_functions.h"
#include "client/row_hooks.h"
#include "ddl_waits.h"
#include "key_handlers.h"
#include "leave.h"
#include "log_once.h"
#include "mariadb/services.h"
#include "mariadb_clients.h"
#include "order/event.h"
#include "order/feed.h"
#include "order/progress.h"
#include "replacement.h"
#include "run.h"
#include "sst.h"
#include "stall.h"
#include "views.h"
#include "watch.h"

// A larger write set is not kept for the text in it.
#define ANNOTATED_MAX (32u << 20)

// One run can bring the server's requests for several appliers. The others take theirs after their next event.
static bool is_to_exit(struct feed *feed, const struct applier *applier) {
    if (applier->exits_asked > 0) {
        feed->exits_owed += applier->exits_asked - 1;
        return true;
    }
    uint32_t owed = feed->exits_owed;
    return owed > 0 && atomic_compare_exchange_strong(&feed->exits_owed, &owed, owed - 1);
}

// Other threads of the feed may go on; one thread must stay.
static bool may_exit(struct provider *p) {
    struct feed *feed = p->feed;
    pthread_mutex_lock(&feed->lock);
    const bool ok = feed->receivers > 1;
    if (ok) {
        feed->receivers--;
    }
    pthread_mutex_unlock(&feed->lock);
    if (!ok) {
        provider_log(p, WSREP_LOG_INFO, "The server asked the last applier thread to exit: the thread stays");
    }
    return ok;
}

// The spare applier may not have arrived yet. Then a later event finds it.
static bool is_spare(struct feed *feed) {
    if (feed->spare_appliers == 0) {
        return false;
    }
    pthread_mutex_lock(&feed->lock);
    const bool exits = feed->spare_appliers > 0 && feed->receivers > 1;
    if (exits) {
        feed->spare_appliers--;
        feed->receivers--;
    }
    pthread_mutex_unlock(&feed->lock);
    return exits;
}

static wsrep_status_t handle(struct provider *p, struct event *event, void *recv_ctx) {
    switch (event->type) {
    case EVENT_WRITE_SET:
        apply_or_fail(p, event, recv_ctx);
        return WSREP_OK;
    case EVENT_VIEW:
        return views_handle(p, event, recv_ctx);
    case EVENT_STATE_REQUEST:
        return sst_request(p, event);
    case EVENT_DONATE:
        sst_donate(p, event, recv_ctx);
        return WSREP_OK;
    case EVENT_SYNCED:
        replacement_end(p);
        p->log_once->is_over = true;
        row_hooks_install();
        key_handlers_install(p);
        lock_functions_install();
        mariadb_clients_watch_logins();
        if (p->args.synced_cb(p->args.app_ctx) != WSREP_CB_SUCCESS) {
            provider_log(p, WSREP_LOG_WARN, "The server did not accept that this node is synced");
        }
        return WSREP_OK;
    case EVENT_SKIP:
        monitor_leave(&p->commit, event->seqno);
        monitor_leave(&p->apply, event->seqno);
        session_released(p);
        return WSREP_OK;
    case EVENT_FINAL:
    case EVENT_INCONSISTENT:
        break;
    }
    const bool inconsistent = event->type == EVENT_INCONSISTENT;
    if (event->evicted) {
        services_report_eviction();
    }
    if (inconsistent) {
        recv_give_up(p, event->text ? event->text : "no reason given", event->sound);
    } else {
        applier_await(p, event->after, recv_ctx);
        ddl_await_end(p);
    }
    feed_close(p);
    views_final(p, recv_ctx, inconsistent ? WSREP_SEQNO_UNDEFINED : monitor_reached(&p->apply));
    return inconsistent ? WSREP_FATAL : WSREP_CONN_FAIL;
}

// With binlog_annotate_row_events a write set has the text of its statement. The server lets its thread point there and forgets to take
// that back: its binary log and its process list read it later. Galera's ring buffer has it still. Returns what is to be kept instead of
// `former`.
static struct event *keep_statement(struct event *former, struct event *event) {
    const bool keep = event->type == EVENT_WRITE_SET && !event->was_batched && event->data_length <= ANNOTATED_MAX &&
                      event_is_annotated(event);
    struct event *needless = keep ? former : event;
    if (needless) {
        event_free(needless);
    }
    return keep ? event : former;
}

static wsrep_status_t receive(struct provider *p, void *recv_ctx) {
    struct feed *feed = p->feed;
    struct applier *applier = applier_of_thread();
    wsrep_status_t result = WSREP_OK;
    struct event *annotated = NULL;
    while (result == WSREP_OK) {
        struct event *event = feed_pop(p);
        if (!event) {
            result = WSREP_CONN_FAIL;
            break;
        }
        applier->exits_asked = 0;
        if (event->joins_runs) {
            apply_run(p, event, recv_ctx);
        } else {
            applier_note_task(applier, event);
            result = handle(p, event, recv_ctx);
            applier_note_task(applier, NULL);
            feed_done(p, event);
        }
        for (struct event *next; event; event = next) {
            next = event->joins_runs ? event->next : NULL;
            annotated = keep_statement(annotated, event);
        }
        if (result == WSREP_OK && ((is_to_exit(p->feed, applier) && may_exit(p)) || is_spare(feed))) {
            feed_wake(feed); // a run may have been left to this thread
            feed_retire(feed, annotated);
            return WSREP_OK;
        }
    }
    pthread_mutex_lock(&feed->lock);
    feed->receivers--;
    pthread_mutex_unlock(&feed->lock);
    feed_retire(feed, annotated);
    return result;
}

wsrep_status_t provider_recv(wsrep_t *w, void *recv_ctx) {
    struct provider *p = provider_of(w);
    struct feed *feed = p->feed;
    pthread_mutex_lock(&feed->lock);
    const bool closed = feed->closed && !feed->head;
    if (!closed) {
        feed->receivers++;
    }
    pthread_mutex_unlock(&feed->lock);
    if (closed) {
        return WSREP_FATAL;
    }
    watch_enter(p, applier_of_thread());
    stall_check_start(p);
    const wsrep_status_t result = receive(p, recv_ctx);
    watch_leave(p, applier_of_thread());
    return result;
}
