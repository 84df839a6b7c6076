// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

#include "session_setup.h"

#include "ahead.h"
#include "base/park.h"
#include "base/provider.h"
#include "connect.h"
#include "option_display.h"
#include "order/event.h"
#include "session/allowlist.h"
#include "session/child.h"
#include "session/health.h"
#include "session/isolation.h"
#include "session/session.h"
#include "session/state_dir.h"
#include "write_set/spill.h"

#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>

#define LONGEST_HOLD (5 * MS)       // of a write set that is gathered
#define LEAVE_TIMEOUT (20 * SECOND) // a sidecar leaves within a few; one that hangs must not keep the server from ending

static void spill_place_choose(struct provider *p) {
    const char *data_dir = p->args.data_dir && *p->args.data_dir ? p->args.data_dir : ".";
    // Who runs his sidecar himself may have given no directory for state. What has no name disturbs no snapshot of the data directory.
    const char *dir = p->session->state_dir ? p->session->state_dir : p->options.dir;
    p->spills->dir = dir && !p->session->state_link ? dir : data_dir;
}

bool session_prepare(struct provider *p, char *reason, size_t reason_size) {
    struct session *s = p->session;
    pthread_mutex_init(&s->write_lock, NULL);
    pthread_mutex_init(&s->lock, NULL);
    pthread_mutex_init(&s->posts.lock, NULL);
    pthread_condattr_t attributes;
    pthread_condattr_init(&attributes);
    pthread_condattr_setclock(&attributes, CLOCK_MONOTONIC);
    pthread_cond_init(&s->changed, &attributes);
    pthread_condattr_destroy(&attributes);
    atomic_store(&s->fd, -1);
    atomic_store(&s->received, -1);
    atomic_store(&s->leave_by, PARK_FOREVER);
    s->leave_timeout = LEAVE_TIMEOUT;
    s->gathered.longest_hold = LONGEST_HOLD;
    s->released_sent = -1;
    atomic_store(&s->wanted, -1);
    s->state_fd = -1;
    s->isolation_slot = isolation_add(p);
    s->buffer = malloc(SESSION_BUFFER_LENGTH);
    s->down_since = now_ns();
    snprintf(reason, reason_size, "memory or file descriptors ran out");
    if (!s->buffer || pipe2(s->wake, O_CLOEXEC | O_NONBLOCK) != 0 || !child_prepare(p, reason, reason_size)) {
        return false;
    }
    spill_place_choose(p);
    return true;
}

wsrep_status_t session_start(struct provider *p) {
    struct session *s = p->session;
    char reason[900];
    if (!session_prepare(p, reason, sizeof reason)) {
        provider_log(p, WSREP_LOG_ERROR, "Carillon cannot start: %s", reason);
        return WSREP_NODE_FAIL;
    }
    const int failed = thread_start(&s->reader, session_main, p);
    if (failed) {
        provider_log(p, WSREP_LOG_ERROR, "Carillon cannot start: no thread for the connection to the sidecar (%s)", strerror(failed));
        return WSREP_NODE_FAIL;
    }
    s->reader_started = true;
    pthread_mutex_lock(&s->lock);
    while (s->state == SESSION_DOWN) {
        pthread_cond_wait(&s->changed, &s->lock);
    }
    const bool up = s->state == SESSION_UP;
    pthread_mutex_unlock(&s->lock);
    if (!up) {
        provider_log(p, WSREP_LOG_ERROR, "Carillon cannot start: %s", s->failure ? s->failure : "no connection to the sidecar");
        return WSREP_NODE_FAIL;
    }
    state_link_begin(p);
    return WSREP_OK;
}

void session_stop(struct provider *p) {
    struct session *s = p->session;
    session_end_reader(p);
    allowlist_stop(p);
    option_display_stop(p);
    channel_watch_stop(p);
    health_stop(p);
    session_set_state(s, SESSION_STOPPED, NULL);
    session_fail_calls(p);
    child_cleanup(p);
    isolation_remove(s->isolation_slot);
    if (s->partial) {
        event_free(s->partial);
    }
    ahead_clear(p->ahead);
    for (int i = 0; i < 2; i++) {
        if (s->wake[i] > 0) {
            close(s->wake[i]);
        }
    }
    free(s->buffer);
    free(s->failure);
    free(s->socket_path);
    free(s->socket_address);
    free(s->launcher);
    free(s->state_dir);
    free(s->state_link);
    pthread_cond_destroy(&s->changed);
    free(s->posts.bytes);
    pthread_mutex_destroy(&s->posts.lock);
    pthread_mutex_destroy(&s->lock);
    pthread_mutex_destroy(&s->write_lock);
}
