// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

// Status variables under the names and in the order that tools and tests expect. What only the sidecar knows comes with its STATUS_REPLY,
// whose values replace the provider's own of the same name and whose further names follow at the end.
#include "api.h"
#include "base/frames.h"
#include "base/lease.h"
#include "base/park.h"
#include "base/provider.h"
#include "base/uuid.h"
#include "copy_source.h"
#include "ddl_repeat.h"
#include "key_step.h"
#include "order/ddl_gate.h"
#include "order/feed.h"
#include "order/hold.h"
#include "order/passing.h"
#include "order/trx.h"
#include "session/calls.h"
#include "session/post.h"
#include "session/session.h"
#include "session/status.h"
#include "session/variables.h"

#include <stdlib.h>

#define STATUS_TIMEOUT (200 * MS)

static char *uuid_text(const wsrep_uuid_t *uuid) {
    char text[UUID_TEXT_BYTES];
    uuid_to_text(uuid, text);
    return strdup(text);
}

static char *incoming_addresses(const wsrep_view_info_t *view) {
    const int count = view ? view->memb_num : 0;
    char *text = calloc((size_t)count + 1, WSREP_INCOMING_LEN + 1);
    char *at = text;
    for (int i = 0; text && i < count; i++) {
        at = stpcpy(i ? stpcpy(at, ",") : at, view->members[i].incoming);
    }
    return text;
}

static double ratio(int64_t part, int64_t whole) { return whole > 0 ? (double)part / (double)whole : 0; }

static void fill_own(struct provider *p, struct variables *s) {
    struct counters *c = p->counters;
    wsrep_uuid_t group;
    provider_group(p, &group);
    static const wsrep_uuid_t none;
    const wsrep_uuid_t *known = uuid_equal(&group, &none) ? &p->start.uuid : &group;
    variables_text(s, "local_state_uuid", uuid_equal(known, &none) ? NULL : uuid_text(known));
    variables_int(s, "last_committed", provider_released(p));
    variables_int(s, "replicated", atomic_load(&c->replicated));
    variables_int(s, "replicated_bytes", atomic_load(&c->replicated_bytes));
    variables_int(s, "repl_keys", atomic_load(&c->repl_keys));
    variables_int(s, "repl_keys_bytes", atomic_load(&c->repl_keys_bytes));
    variables_int(s, "repl_data_bytes", atomic_load(&c->repl_data_bytes));
    variables_int(s, "repl_other_bytes", atomic_load(&c->repl_other_bytes));
    variables_int(s, "received", atomic_load(&c->received));
    variables_int(s, "received_bytes", atomic_load(&c->received_bytes));
    variables_int(s, "local_commits", atomic_load(&c->local_commits));
    variables_int(s, "local_cert_failures", atomic_load(&c->local_cert_failures));
    variables_int(s, "local_replays", atomic_load(&c->local_replays));
    variables_int(s, "causal_reads", atomic_load(&c->causal_reads));
    variables_int(s, "open_transactions", atomic_load(&p->trxs->count));
    variables_double(s, "cert_deps_distance", ratio(atomic_load(&c->deps_distance), atomic_load(&c->certified)));
    const int64_t applied = (int64_t)atomic_load(&p->apply.leaves);
    variables_double(s, "apply_oool", ratio((int64_t)atomic_load(&p->apply.out_of_order), applied));
    variables_int(s, "apply_waits", (int64_t)atomic_load(&p->apply.waits));
    const int64_t begun = (int64_t)atomic_load(&p->apply.entries);
    variables_double(s, "apply_oooe", ratio((int64_t)atomic_load(&p->apply.entered_early), begun));
    variables_double(s, "apply_window", ratio((int64_t)atomic_load(&p->apply.window_sum), begun));
    // Nobody enters the commit order before all others have left, nor leaves out of order: oooe and oool are 0.
    variables_double(s, "commit_window", ratio((int64_t)atomic_load(&p->commit.window_sum), (int64_t)atomic_load(&p->commit.entries)));
    pthread_mutex_lock(&p->feed->lock);
    variables_int(s, "local_recv_queue", p->feed->length);
    variables_int(s, "local_recv_queue_max", p->feed->length_max);
    variables_int(s, "local_recv_queue_min", p->feed->length_min);
    variables_double(s, "local_recv_queue_avg", ratio((int64_t)p->feed->length_sum, (int64_t)p->feed->length_samples));
    pthread_mutex_unlock(&p->feed->lock);
    pthread_mutex_lock(&p->lock);
    char *addresses = incoming_addresses(p->view);
    variables_int(s, "protocol_application", p->view ? p->view->proto_ver : -1);
    pthread_mutex_unlock(&p->lock);
    variables_text(s, "incoming_addresses", addresses);
    pthread_mutex_lock(&p->status->lock);
    // The sidecar of a stand-in calls it synced at once.
    const bool lacks_ddl = p->status->node_state == WSREP_MEMBER_SYNCED && p->ddl_repeat->state != DDL_RECORD_NONE;
    variables_int(s, "local_state", lacks_ddl ? WSREP_MEMBER_JOINED : p->status->node_state);
    variables_text(s, "local_state_comment", strdup(lacks_ddl ? "Joined" : p->status->node_comment));
    pthread_mutex_unlock(&p->status->lock);
}

static void fill_from_reply(struct provider *p, struct variables *s) {
    pthread_mutex_lock(&p->status->lock);
    if (p->status->reply) {
        struct frame_in in = {.at = p->status->reply, .end = p->status->reply + p->status->reply_length};
        status_read(&in, s);
    }
    pthread_mutex_unlock(&p->status->lock);
}

// Galera's tools expect the version that the server knows.
static void show_protocol_of_server(const struct provider *p, struct variables *s) {
    for (struct wsrep_stats_var *each = variables_array(s); each->name; each++) {
        if (strcmp(each->name, "protocol_application") == 0) {
            each->value._int64 = key_step_protocol_for_server(p, (int)each->value._int64);
        }
    }
}

static void refresh(struct provider *p) {
    if (atomic_load(&p->session->fd) < 0) {
        return;
    }
    struct frame_out out;
    frame_begin(&out, FRAME_STATUS, 0);
    struct call call = {0};
    session_call(p, &out, &call, now_ns() + STATUS_TIMEOUT);
    call_clear(&call);
    frame_out_free(&out);
}

struct wsrep_stats_var *provider_stats_get(wsrep_t *w) {
    struct provider *p = provider_of(w);
    struct variables *s = variables_new();
    if (!s) {
        return NULL;
    }
    refresh(p);
    variables_int(s, "protocol_version", -1);
    variables_int(s, "protocol_replicator", -1);
    variables_int(s, "protocol_GCS", -1);
    variables_text(s, "flow_control_active", strdup("false"));
    variables_text(s, "flow_control_requested", strdup("false"));
    fill_own(p, s);
    fill_from_reply(p, s);
    show_protocol_of_server(p, s);
    char *hold = hold_status(p->hold);
    if (hold) {
        variables_any(s, strdup("hold"), WSREP_VAR_STRING, hold, 0);
    }
    if (copy_source_has_base()) {
        variables_any(s, strdup("last_ddl"), WSREP_VAR_INT64, NULL, (uint64_t)ddl_gate_last_ddl(p));
    }
    const int64_t open_ddl = p->passing->open;
    if (open_ddl != PASSING_NONE_OPEN) {
        variables_any(s, strdup("open_ddl"), WSREP_VAR_INT64, NULL, (uint64_t)open_ddl);
    }
    const uint64_t resends = (uint64_t)p->counters->resends;
    if (resends > 0) {
        variables_any(s, strdup("local_resends"), WSREP_VAR_INT64, NULL, resends);
    }
    char *lease = lease_status(p->lease);
    if (lease) {
        variables_any(s, strdup("lease"), WSREP_VAR_STRING, lease, 0);
    }
    char *waiters = debug_sync_waiters(&p->debug_sync);
    if (waiters) {
        variables_any(s, strdup("debug_sync_waiters"), WSREP_VAR_STRING, waiters, 0);
    }
    return variables_array(s);
}

void provider_stats_free(wsrep_t *w, struct wsrep_stats_var *vars) {
    (void)w;
    variables_free(variables_of(vars));
}

void provider_stats_reset(wsrep_t *w) {
    struct provider *p = provider_of(w);
    struct counters *c = p->counters;
    atomic_store(&c->certified, 0);
    atomic_store(&c->deps_distance, 0);
    monitor_reset_averages(&p->apply);
    monitor_reset_averages(&p->commit);
    pthread_mutex_lock(&p->feed->lock);
    p->feed->length_max = p->feed->length_min = p->feed->length;
    p->feed->length_sum = p->feed->length_samples = 0;
    pthread_mutex_unlock(&p->feed->lock);
    uint8_t frame[FRAME_HEADER_LENGTH];
    frame_header(frame, sizeof frame, FRAME_STATUS_RESET, 0);
    session_post(p, frame, sizeof frame);
}
