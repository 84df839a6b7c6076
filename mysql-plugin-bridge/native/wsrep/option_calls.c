// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

// The server reads and sets the provider's options.
#include "api.h"
#include "base/frames.h"
#include "base/lease.h"
#include "base/park.h"
#include "base/provider.h"
#include "copy_source.h"
#include "ddl_notes.h"
#include "mariadb/local_query.h"
#include "mariadb/parameters.h"
#include "order/hold.h"
#include "replacement.h"
#include "session/calls.h"
#include "session/session.h"

#include <stdlib.h>

#define REFRESH_TIMEOUT (200 * MS)

// What has no value of its own gets one when the node connects, so the sidecar is asked. Without one: the text of last time.
static void refresh(struct provider *p) {
    if (atomic_load(&p->session->fd) < 0) {
        return;
    }
    struct frame_out out;
    frame_begin(&out, FRAME_OPTION_SET, 0);
    frame_put_text(&out, "");
    struct call call = {0};
    if (session_call(p, &out, &call, now_ns() + REFRESH_TIMEOUT) == WSREP_OK && call.text && *call.text) {
        options_keep(&p->options, call.text, strlen(call.text));
    }
    call_clear(&call);
    frame_out_free(&out);
}

char *provider_options_get(wsrep_t *w) {
    struct options *options = &provider_of(w)->options;
    refresh(provider_of(w));
    pthread_mutex_lock(&options->lock);
    char *copy = strdup(options->text);
    pthread_mutex_unlock(&options->lock);
    return copy;
}

// A request for a hold, a lease, a snapshot, a base or a note is no option. It only comes the same way, and must come alone.
static wsrep_status_t request_hold(struct provider *p, const char *text, const char *request) {
    if (!options_has_one(text) ||
        !(hold_request(p, request) || lease_request(p->lease, request) || replacement_request(p, request) ||
          ddl_note_request(p, request) || copy_source_request(p, request))) {
        provider_log(p, WSREP_LOG_INFO, "No option was set: only carillon check, alter and repair set " HOLD_OPTION);
        return WSREP_NODE_FAIL;
    }
    return WSREP_OK;
}

wsrep_status_t provider_options_set(wsrep_t *w, const char *text) {
    struct provider *p = provider_of(w);
    if (local_query_runs_here()) {
        return WSREP_OK; // option_display.c tells the server of a value that is in force already, or was replaced since
    }
    char *request = options_find(text, HOLD_OPTION);
    if (request) {
        const wsrep_status_t result = request_hold(p, text, request);
        free(request);
        return result;
    }
    debug_sync_set(&p->debug_sync, text);
    struct frame_out out;
    frame_begin(&out, FRAME_OPTION_SET, 0);
    frame_put_text(&out, text);
    struct call call = {0};
    wsrep_status_t status = session_call(p, &out, &call, PARK_FOREVER);
    if (status == WSREP_OK && call.text) {
        options_accepted(&p->options, text, call.text);
    } else if (status != WSREP_OK) {
        provider_log(p, WSREP_LOG_WARN, "%s", call.text ? call.text : "No option was set: there is no sidecar");
        status = WSREP_NODE_FAIL; // as Galera has it for every refusal; the server only tells its client
    }
    call_clear(&call);
    frame_out_free(&out);
    return status;
}

static wsrep_status_t get_parameters(wsrep_t *w, wsrep_status_t (*cb)(const wsrep_parameter *, void *), void *ctx) {
    char *text = provider_of(w) ? provider_options_get(w) : NULL;
    if (!text) {
        return WSREP_NODE_FAIL;
    }
    const wsrep_status_t status = parameters_list(text, cb, ctx);
    free(text);
    return status;
}

EXPORT int wsrep_init_config_service_v1(wsrep_config_service_v1_t *service);
EXPORT int wsrep_init_config_service_v1(wsrep_config_service_v1_t *service) {
    service->get_parameters = get_parameters;
    return 0;
}

EXPORT void wsrep_deinit_config_service_v1(void);
EXPORT void wsrep_deinit_config_service_v1(void) {}
