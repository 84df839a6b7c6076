// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

#include "lifecycle.h"

#include "api.h"
#include "applier_commit.h"
#include "base/frames.h"
#include "base/lease.h"
#include "base/park.h"
#include "base/protections.h"
#include "base/provider.h"
#include "base/restore_marker.h"
#include "base/symbols.h"
#include "base/wait_chain.h"
#include "client/client.h"
#include "ddl_repeat.h"
#include "event_scheduler.h"
#include "guard/guard.h"
#include "guarding.h"
#include "key_handlers.h"
#include "key_step.h"
#include "log_once.h"
#include "logged_batch.h"
#include "long_ddl.h"
#include "mariadb/batch_proof.h"
#include "mariadb/binlog_cache.h"
#include "mariadb/binlog_writer.h"
#include "mariadb/coordinator.h"
#include "mariadb/gtid_domain.h"
#include "mariadb/kept_session.h"
#include "mariadb/lacking_keys.h"
#include "mariadb/recovery.h"
#include "mariadb/replica_events.h"
#include "mariadb/unsafe_settings.h"
#include "order/feed.h"
#include "order/hold.h"
#include "order/passing.h"
#include "order/shield.h"
#include "order/trx.h"
#include "order/votes.h"
#include "reader/ahead.h"
#include "reader/option_display.h"
#include "reader/session_setup.h"
#include "replacement.h"
#include "retry.h"
#include "sequences.h"
#include "session/allowlist.h"
#include "session/calls.h"
#include "session/ddl_report.h"
#include "session/health.h"
#include "session/identity.h"
#include "session/post.h"
#include "session/server_frame.h"
#include "session/session.h"
#include "session/status.h"
#include "stall.h"
#include "startup.h"
#include "watch.h"
#include "write_set/mixed.h"
#include "write_set/spill.h"

#include <stdlib.h>
#include <string.h>

// One allocation holds a provider and the parts that it points to.
struct provider_with_parts {
    struct provider provider; // first, so that it has the address of the allocation
    struct option_display display;
    struct session session;
    struct ahead ahead;
    struct startup startup;
    struct calls calls;
    struct allowlist peers;
    struct health health;
    struct lease lease;
    struct mixed mixed;
    struct spill_place spills;
    struct feed feed;
    struct trx_table trxs;
    struct hold hold;
    struct passing passing;
    struct long_ddl long_ddl;
    struct ddl_repeat ddl_repeat;
    struct ddl_report ddl_report;
    struct shield shield;
    struct watch watch;
    struct stall_check stall_check;
    struct wait_inquiry wait_inquiry;
    struct counters counters;
    struct status status;
    struct batch_proof batch_proof;
    struct log_once log_once;
    struct logged_batches logged_batches;
};

static struct provider *allocate(void) {
    // The shards of transactions are aligned to cache lines, which is more than calloc promises, and the compiler may rely on it.
    struct provider_with_parts *all = aligned_alloc(_Alignof(struct provider_with_parts), sizeof *all);
    if (!all) {
        return NULL;
    }
    memset(all, 0, sizeof *all);
    struct provider *p = &all->provider;
    p->display = &all->display;
    p->session = &all->session;
    p->ahead = &all->ahead;
    p->startup = &all->startup;
    p->calls = &all->calls;
    p->peers = &all->peers;
    p->health = &all->health;
    p->lease = &all->lease;
    p->mixed = &all->mixed;
    p->spills = &all->spills;
    p->feed = &all->feed;
    p->trxs = &all->trxs;
    p->hold = &all->hold;
    p->passing = &all->passing;
    p->long_ddl = &all->long_ddl;
    p->ddl_repeat = &all->ddl_repeat;
    p->ddl_report = &all->ddl_report;
    p->shield = &all->shield;
    p->watch = &all->watch;
    p->stall_check = &all->stall_check;
    p->wait_inquiry = &all->wait_inquiry;
    p->counters = &all->counters;
    p->status = &all->status;
    p->batch_proof = &all->batch_proof;
    p->log_once = &all->log_once;
    p->logged_batches = &all->logged_batches;
    return p;
}

static char *copy(const char *text) { return strdup(text ? text : ""); }

void provider_destroy(struct provider *p) {
    event_scheduler_stop(p);
    stall_check_stop(p);
    guard_stop(p);
    sequences_stop(p);
    key_handlers_stop(p);
    clients_stop(p);
    votes_forget(p);
    text_free(&p->uncompared);
    pthread_mutex_destroy(&p->vote_lock);
    pthread_mutex_destroy(&p->startup->lock);
    feed_destroy(p->feed);
    trx_table_destroy(p->trxs);
    allowlist_destroy(p->peers);
    lease_destroy(p->lease);
    option_display_destroy(p->display);
    watch_destroy(p->watch);
    pthread_mutex_destroy(&p->wait_inquiry->lock);
    log_once_destroy(p->log_once);
    logged_batches_destroy(p->logged_batches);
    hold_destroy(p->hold);
    passing_destroy(p->passing);
    long_ddl_destroy(p->long_ddl);
    ddl_repeat_destroy(p->ddl_repeat);
    ddl_report_destroy(p->ddl_report);
    calls_free_orphans(p->calls);
    calls_destroy(p->calls);
    monitor_destroy(&p->apply);
    monitor_destroy(&p->commit);
    monitor_destroy(&p->tickets);
    options_destroy(&p->options);
    status_destroy(p->status);
    debug_sync_destroy(&p->debug_sync);
    free((char *)p->args.node_name);
    free((char *)p->args.node_address);
    free((char *)p->args.node_incoming);
    free((char *)p->args.data_dir);
    free(p->view);
    free(p->cluster_name);
    free(p->cluster_url);
    free(p->donor);
    pthread_mutex_destroy(&p->lock);
    pthread_mutex_destroy(&p->ticket_lock);
    free(p);
}

// What init() is given is valid only while it runs.
struct provider *provider_create(const struct wsrep_init_args *args) {
    struct provider *p = allocate();
    if (!p) {
        return NULL;
    }
    p->args = *args;
    p->args.node_name = copy(args->node_name);
    p->args.node_address = copy(args->node_address);
    p->args.node_incoming = copy(args->node_incoming);
    p->args.data_dir = copy(args->data_dir);
    p->args.options = NULL;
    p->start.seqno = WSREP_SEQNO_UNDEFINED;
    if (args->state_id) {
        p->start = *args->state_id;
    }
    p->args.state_id = NULL;
    p->args.state = NULL;
    pthread_mutex_init(&p->lock, NULL);
    pthread_mutex_init(&p->ticket_lock, NULL);
    pthread_mutex_init(&p->vote_lock, NULL);
    pthread_mutex_init(&p->startup->lock, NULL);
    trx_table_init(p->trxs);
    allowlist_init(p->peers);
    lease_init(p->lease);
    option_display_init(p->display);
    watch_init(p->watch);
    pthread_mutex_init(&p->wait_inquiry->lock, NULL);
    log_once_init(p->log_once);
    logged_batches_init(p->logged_batches);
    hold_init(p->hold);
    passing_init(p->passing);
    long_ddl_init(p->long_ddl);
    ddl_report_init(p->ddl_report);
    session_new_id(p->session);
    const wsrep_uuid_t first_id = session_id(p->session);
    atomic_store(&p->lost, INT64_MAX);
    p->stats_since = now_ns();
    p->spills->limit = SPILL_LIMIT;
    p->spills->provider = p;
    atomic_store(&p->shield->until, WSREP_SEQNO_UNDEFINED);
    const bool ok = p->args.node_name && p->args.node_address && p->args.node_incoming && p->args.data_dir &&
                    options_init(&p->options, args->options ? args->options : "") & calls_init(p->calls, &first_id) &
                        feed_init(p->feed) & status_init(p->status) & debug_sync_init(&p->debug_sync) &
                        monitor_init(&p->apply) & monitor_init(&p->commit) & monitor_init(&p->tickets);
    if (!ok) {
        provider_destroy(p);
        return NULL;
    }
    return p;
}

// A server that only reports its position replicates nothing, and may lack the options of the real start.
static bool server_may_be_node(const struct provider *p) {
    if (restore_marker_forbids_start()) {
        provider_log(p, WSREP_LOG_ERROR, "This node does not start on the data of an unfinished restore. Run carillon restore again, "
                     "or carillon restore --finish for a standby");
        return false;
    }
    const uint8_t *only_recovers = symbol_address(SYMBOL_WSREP_RECOVERY);
    return (only_recovers && *only_recovers) || (unsafe_settings_guard(p) && protections_allow_start(p));
}

wsrep_status_t provider_init(wsrep_t *w, const struct wsrep_init_args *args) {
    struct provider *p = provider_create(args);
    w->ctx = p;
    if (!p) {
        return WSREP_NODE_FAIL;
    }
    debug_sync_set(&p->debug_sync, args->options ? args->options : "");
    binlog_cache_init();
    lacking_keys_init();
    applier_commit_init();
    retry_init();
    binlog_writer_init();
    replica_events_init();
    guarding_start(p);
    sequences_start(p);
    key_step_start(p);
    event_scheduler_start(p);
    if (!server_may_be_node(p)) {
        w->ctx = NULL;
        provider_destroy(p);
        return WSREP_NODE_FAIL;
    }
    startup_watch(p);
    coordinator_forget(p); // first, since the engines do not open with it either
    recovery_find(p);
    ddl_repeat_find(p);
    const wsrep_status_t status = session_start(p);
    if (status != WSREP_OK) {
        w->ctx = NULL;
        startup_stop(p);
        session_stop(p);
        provider_destroy(p);
    }
    return status;
}

// Called twice at the end.
void provider_free(wsrep_t *w) {
    struct provider *p = provider_of(w);
    w->ctx = NULL;
    if (p) {
        startup_stop(p);
        atomic_store(&p->closing, true);
        event_scheduler_stop(p);
        event_scheduler_leave_mark(p);
        stall_check_stop(p);
        watch_stop(p);
        kept_session_end();
        session_stop(p);
        provider_destroy(p);
    }
}

static void keep_connect(struct provider *p, const char *name, const char *url, const char *donor) {
    pthread_mutex_lock(&p->lock);
    free(p->cluster_name);
    free(p->cluster_url);
    free(p->donor);
    p->cluster_name = copy(name);
    p->cluster_url = copy(url);
    p->donor = copy(donor);
    pthread_mutex_unlock(&p->lock);
}

static void set_connected(struct provider *p, bool connected) {
    pthread_mutex_lock(&p->lock);
    p->connected = connected;
    pthread_mutex_unlock(&p->lock);
}

static void send_disconnect(struct provider *p, int64_t deadline) {
    struct call call = {0};
    const wsrep_status_t status = session_leave(p, &call, deadline);
    if (status != WSREP_OK) {
        provider_log(p, WSREP_LOG_INFO, "This node did not leave its group in order: %s", call.text
            && *call.text ? call.text : "there is no sidecar, or it does not answer");
    }
    call_clear(&call);
}

wsrep_status_t provider_connect(wsrep_t *w, const char *name, const char *url, const char *donor, wsrep_bool_t bootstrap) {
    struct provider *p = provider_of(w);
    char *chosen_donors = replacement_donors(p);
    keep_connect(p, name, url, chosen_donors ? chosen_donors : donor);
    gtid_domain_settle();
    describe_again(p);
    if (atomic_load(&p->inconsistent)) {
        send_disconnect(p, PARK_FOREVER); // the feed is still closed: with the answer, all of the old connection is read and dropped
    }
    // A running server says so for ever once a bootstrap was refused, whatever address comes next; that of a new group is empty.
    const bool founds = bootstrap && p->connects == 0;
    if (p->connects++ > 0) {
        session_new_id(p->session);
    }
    const wsrep_uuid_t id = session_id(p->session);
    atomic_store(&p->closing, false);
    atomic_store(&p->inconsistent, false);
    pthread_mutex_lock(&p->feed->lock);
    p->feed->closed = false;
    p->feed->final_queued = false;
    pthread_mutex_unlock(&p->feed->lock);
    struct frame_out out;
    frame_begin(&out, FRAME_CONNECT, 0);
    frame_put_text(&out, name);
    frame_put_text(&out, url);
    frame_put_text(&out, chosen_donors ? chosen_donors : donor);
    free(chosen_donors);
    frame_put_u8(&out, founds);
    frame_put(&out, id.data, sizeof id.data);
    struct call call = {0};
    atomic_store(&p->startup->is_connecting, true);
    wsrep_status_t status = session_call(p, &out, &call, PARK_FOREVER);
    atomic_store(&p->startup->is_connecting, false);
    startup_hold(p);
    if (status == WSREP_OK) {
        set_connected(p, true);
    } else {
        startup_over(p);
        provider_log(p, WSREP_LOG_ERROR, "Failed to open channel '%s' at '%s': %s", name, url,
                     call.text && *call.text ? call.text : "there is no sidecar");
        status = WSREP_NODE_FAIL;
        pthread_mutex_lock(&p->feed->lock);
        p->feed->closed = p->feed->head == NULL;
        pthread_mutex_unlock(&p->feed->lock);
    }
    call_clear(&call);
    frame_out_free(&out);
    if (status != WSREP_OK) {
        allowlist_settle(p);
    }
    return status;
}

wsrep_status_t provider_disconnect(wsrep_t *w) {
    struct provider *p = provider_of(w);
    pthread_mutex_lock(&p->feed->lock);
    const bool closed = p->feed->closed;
    pthread_mutex_unlock(&p->feed->lock);
    set_connected(p, false);
    debug_sync_release(&p->debug_sync);
    session_drop_posts(p); // the others roll back by themselves what this node leaves behind
    if (closed) {
        return WSREP_OK;
    }
    // Whose fate is open goes without it from now on.
    atomic_store(&p->closing, true);
    calls_kick_all(p->calls);
    send_disconnect(p, now_ns() + p->session->leave_timeout);
    allowlist_settle(p); // nobody can connect any more
    option_display_settle(p);
    feed_push_final(p); // if the sidecar's own did not come
    return WSREP_OK;
}
