// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

#include "sst.h"

#include "api.h"
#include "applier.h"
#include "base/frames.h"
#include "base/park.h"
#include "base/provider.h"
#include "base/shell.h"
#include "base/symbols.h"
#include "copy_source.h"
#include "ddl_repeat.h"
#include "ddl_waits.h"
#include "order/event.h"
#include "order/feed.h"
#include "order/shield.h"
#include "order/transfers.h"
#include "order/uncompared.h"
#include "pause.h"
#include "session/calls.h"
#include "session/session.h"
#include "session/state_dir.h"
#include "snapshot_check.h"
#include "startup.h"

#include <errno.h>
#include <stdlib.h>

static const char DUMP[] = "mysqldump";
static const char TRIVIAL[] = "trivial";

static void answer_request(struct provider *p, int32_t status, const void *request, size_t length) {
    wsrep_uuid_t group;
    provider_group(p, &group);
    const int64_t reached = provider_released(p);
    struct frame_out out;
    frame_begin(&out, FRAME_SST_REQUEST, 0);
    frame_put_u32(&out, (uint32_t)status);
    frame_put_str(&out, request, length);
    frame_put(&out, reached >= 0 ? group.data : p->start.uuid.data, sizeof group.data);
    frame_put_u64(&out, (uint64_t)(reached >= 0 ? reached : p->start.seqno));
    pthread_mutex_lock(&p->feed->lock);
    frame_out_free(&p->feed->sst_request);
    p->feed->sst_request = out; // before it is sent: whoever asks for it meanwhile must not be the one who gets none
    pthread_mutex_unlock(&p->feed->lock);
    struct frame_out request_frame;
    if (sst_make_request(p, &request_frame)) {
        session_send_frame(p, &request_frame);
    }
    frame_out_free(&request_frame);
}

// The feed stands until the server has the snapshot, or failed to take it. False: it is not to come any more.
static bool await_snapshot(struct provider *p, int *code) {
    struct feed *feed = p->feed;
    pthread_mutex_lock(&feed->lock);
    while (!feed->sst_done && !feed->final_queued && !atomic_load(&p->inconsistent)) {
        feed_await_wake(feed);
    }
    const bool done = feed->sst_done;
    *code = done ? feed->sst_code : 0;
    feed->sst_waiting = false;
    pthread_mutex_unlock(&feed->lock);
    return done;
}

// A server that gave up here would free what the threads that watch its script still use, and hang or crash.
static void end_server(struct provider *p, const char *why) {
    startup_hold(p);
    provider_log(p, WSREP_LOG_ERROR,
        "Will never receive state. Need to abort. This node has no data: %s. After a restart the server asks again", why);
    startup_exit(p, EXIT_FAILURE);
}

// A dump goes to a server that has its engines open and ends in its own way.
static bool is_dump(const void *request, size_t length) { return length >= sizeof DUMP && memcmp(request, DUMP, sizeof DUMP) == 0; }

// With wsrep_sst_method=skip the server keeps its data.
static bool is_trivial(const void *request, size_t length) {
    return length >= strlen(TRIVIAL) && memcmp(request, TRIVIAL, strlen(TRIVIAL)) == 0;
}

// MariaDB refuses this itself, but not while it shuts down. It would then start the receiving script on the files that it has open, and
// its shutdown would wait for that script forever.
static bool would_replace_open_files(void) {
    const _Atomic int *has_started = symbol_address(SYMBOL_MYSQLD_SERVER_STARTED);
    bool (*method_copies_files)(void);
    return has_started && *has_started && symbol_bind(&method_copies_files, SYMBOL_WSREP_BEFORE_SE) && method_copies_files();
}

wsrep_status_t sst_request(struct provider *p, struct event *event) {
    (void)event;
    void *request = NULL;
    size_t length = 0;
    pthread_mutex_lock(&p->feed->lock);
    p->feed->sst_waiting = true;
    p->feed->sst_done = false;
    p->feed->sst_code = 0;
    pthread_mutex_unlock(&p->feed->lock);
    debug_sync(&p->debug_sync, DEBUG_SYNC_AFTER_SHIFT_TO_JOINING);
    state_link_hide(p);
    const wsrep_cb_status_t result =
        would_replace_open_files() ? WSREP_CB_SUCCESS : p->args.sst_request_cb(p->args.app_ctx, &request, &length);
    debug_sync(&p->debug_sync, DEBUG_SYNC_BEFORE_SEND_STATE_REQUEST);
    if (result != WSREP_CB_SUCCESS) {
        provider_log(p, WSREP_LOG_ERROR, "SST request callback failed. This is unrecoverable, restart required.");
        answer_request(p, -ECANCELED, NULL, 0);
        if (monitor_reached(&p->apply) < 0) {
            end_server(p, "the server could not prepare to receive a snapshot");
        }
        feed_fail(p, "the server could not prepare to receive a snapshot");
        return WSREP_OK;
    }
    // One that runs already has no files to take (length 0).
    const bool starting = length > 0 && !is_dump(request, length);
    if (starting && !has_plugin() && !is_trivial(request, length)) {
        snapshot_check_prepare(p, &request, &length);
    }
    answer_request(p, WSREP_OK, request, length);
    free(request);
    int code = 0;
    const bool received = await_snapshot(p, &code);
    state_link_make(p);
    // One that disconnects gave it up by itself.
    if (starting && (received ? code != 0 : !atomic_load(&p->closing))) {
        end_server(p, !received ? "no donor gives it a snapshot any more"
                                : code == -EPROTO ? "the sidecar rejected the snapshot, for the reason above"
                                                  : "the server's script could not receive the snapshot");
    }
    if (code != 0) {
        feed_fail(p, "the snapshot could not be received");
    }
    return WSREP_OK;
}

static struct frame_out outcome_frame(uint16_t type, const wsrep_gtid_t *gtid, int rcode) {
    struct frame_out out;
    frame_begin(&out, type, 0);
    frame_put(&out, gtid->uuid.data, sizeof gtid->uuid.data);
    frame_put_u64(&out, (uint64_t)gtid->seqno);
    frame_put_u32(&out, (uint32_t)rcode);
    return out;
}

static wsrep_status_t send_outcome(struct provider *p, struct frame_out *outcome) {
    struct call call = {0};
    const wsrep_status_t status = session_call(p, outcome, &call, PARK_FOREVER);
    if (status != WSREP_OK && call.text && *call.text) {
        provider_log(p, WSREP_LOG_WARN, "State transfer: %s", call.text);
    }
    call_clear(&call);
    return status;
}

wsrep_status_t provider_sst_received(wsrep_t *w, const wsrep_gtid_t *gtid, const wsrep_buf_t *state, int rcode) {
    (void)state;
    struct provider *p = provider_of(w);
    struct feed *feed = p->feed;
    pthread_mutex_lock(&feed->lock);
    const bool waiting = feed->sst_waiting && !feed->sst_done;
    pthread_mutex_unlock(&feed->lock);
    if (!waiting) {
        return WSREP_CONN_FAIL;
    }
    if (rcode == 0) {
        snapshot_check_files(p, &gtid->uuid);
        startup_over(p);
        ddl_repeat_forget(p);
        uncompared_forget(p);
        // Before the sidecar hears of it: what it feeds then counts from here.
        pthread_mutex_lock(&p->lock);
        p->group = gtid->uuid;
        pthread_mutex_unlock(&p->lock);
        atomic_store(&p->session->received, gtid->seqno);
        atomic_store(&p->lost, INT64_MAX);
        monitor_reset(&p->commit, gtid->seqno);
        monitor_reset(&p->apply, gtid->seqno);
        shield_reset(p->shield, gtid->seqno);
    } else if (!atomic_load(&p->closing)) {
        snapshot_check_failed(p);
    }
    struct frame_out outcome = outcome_frame(FRAME_SST_RECEIVED, gtid, rcode);
    const wsrep_status_t status = send_outcome(p, &outcome);
    frame_out_free(&outcome);
    pthread_mutex_lock(&feed->lock);
    feed->sst_done = true;
    feed->sst_code = rcode != 0 ? rcode : status != WSREP_OK ? -EPROTO : 0;
    pthread_mutex_unlock(&feed->lock);
    pthread_cond_broadcast(&feed->wake);
    return status;
}

static wsrep_status_t end_donation(struct provider *p, const wsrep_gtid_t *gtid, int rcode) {
    pthread_mutex_lock(&p->feed->lock);
    const uint64_t donation = p->feed->donations;
    pthread_mutex_unlock(&p->feed->lock);
    struct frame_out outcome = outcome_frame(FRAME_SST_SENT, gtid, rcode);
    const wsrep_status_t status = send_outcome(p, &outcome);
    pthread_mutex_lock(&p->feed->lock);
    if (p->feed->donates && p->feed->donations == donation) { // no sidecar has answered
        p->feed->donates = false;
        p->feed->unheard_end = outcome;
    } else {
        frame_out_free(&outcome);
    }
    pthread_mutex_unlock(&p->feed->lock);
    sst_post_unheard_end(p);
    return status;
}

// False while the script of an earlier donation runs.
static bool begin_sending(struct provider *p) {
    pthread_mutex_lock(&p->feed->lock);
    const bool free = p->feed->sending == 0;
    if (free) {
        p->feed->sending = p->feed->donations;
    }
    pthread_mutex_unlock(&p->feed->lock);
    return free;
}

// Tells whether it was for the latest donation, and a sidecar is to hear of that.
static bool end_sending(struct provider *p) {
    copy_source_end_donation(p);
    state_link_make(p);
    pthread_mutex_lock(&p->feed->lock);
    const bool awaited = p->feed->donates && p->feed->sending == p->feed->donations;
    p->feed->sending = 0;
    pthread_mutex_unlock(&p->feed->lock);
    pthread_cond_broadcast(&p->feed->resumed);
    return awaited;
}

// Servers before 11.6 make a dump within the call, later ones after it.
static void await_sent(struct provider *p) {
    pthread_mutex_lock(&p->feed->lock);
    while (p->feed->sending) {
        pthread_cond_wait(&p->feed->resumed, &p->feed->lock);
    }
    pthread_mutex_unlock(&p->feed->lock);
}

// A dump is made without a lock: its data is that of the position only if nothing moves meanwhile.
void sst_donate(struct provider *p, struct event *event, void *recv_ctx) {
    if (!begin_sending(p)) { // of neither would the server say that it is the one that has ended
        provider_log(p, WSREP_LOG_INFO, "The server still sends a snapshot to a group that it has left, and gives no second one");
        end_donation(p, &event->gtid, -EBUSY);
        return;
    }
    const char *danger = shell_danger(event->text, event->text_length);
    if (danger) {
        end_sending(p);
        const bool is_auth = memchr(danger, '@', event->text_length - (size_t)(danger - event->text)) != NULL;
        provider_log(p, WSREP_LOG_ERROR,
            "%s. SST canceled: the request has the character 0x%02x, which the server's shell would interpret. It comes from the method, "
            "the address or the certificate's name of the node that asks",
            is_auth ? "Bad remote auth string" : "Bad state transfer request", (unsigned char)*danger);
        end_donation(p, &event->gtid, -ECANCELED);
        return;
    }
    const wsrep_buf_t request = {.ptr = event->text, .len = event->text_length};
    state_link_hide_from(p, event->text);
    copy_source_begin_donation(p, (struct bytes){request.ptr, request.len});
    event->gtid.seqno = order_hold(p);
    applier_await(p, event->gtid.seqno, recv_ctx);
    ddl_await_end(p);
    const wsrep_cb_status_t result = p->args.sst_donate_cb(p->args.app_ctx, recv_ctx, &request, &event->gtid, NULL, event->bypass);
    if (result == WSREP_CB_SUCCESS && is_dump(event->text, event->text_length)) {
        await_sent(p);
    }
    order_go_on(p);
    if (result == WSREP_CB_SUCCESS) {
        return;
    }
    end_sending(p);
    provider_log(p, WSREP_LOG_WARN, "SST failed: the server could not start to send the snapshot");
    end_donation(p, &event->gtid, -ECANCELED);
}

wsrep_status_t provider_sst_sent(wsrep_t *w, const wsrep_gtid_t *gtid, int rcode) {
    struct provider *p = provider_of(w);
    return end_sending(p) ? end_donation(p, gtid, rcode) : WSREP_CONN_FAIL; // else the group that asked is left
}
