// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

#include "services.h"

#include "base/provider.h"

#include <string.h>

static pthread_mutex_t allowlist_lock = PTHREAD_MUTEX_INITIALIZER;
static pthread_cond_t allowlist_idle = PTHREAD_COND_INITIALIZER;
static wsrep_allowlist_service_v1_t allowlist; // under allowlist_lock
static int allowlist_asking;                   // under allowlist_lock: calls under way

bool allowlist_admits(const struct provider *p, const char *ip) {
    pthread_mutex_lock(&allowlist_lock);
    const wsrep_allowlist_service_v1_t service = allowlist;
    allowlist_asking++;
    pthread_mutex_unlock(&allowlist_lock);
    const wsrep_buf_t value = {.ptr = ip, .len = strlen(ip)};
    const wsrep_status_t status = service.allowlist_cb ? service.allowlist_cb(service.context, WSREP_ALLOWLIST_IP, &value) : WSREP_OK;
    pthread_mutex_lock(&allowlist_lock);
    if (--allowlist_asking == 0) {
        pthread_cond_broadcast(&allowlist_idle);
    }
    pthread_mutex_unlock(&allowlist_lock);
    if (status == WSREP_NOT_ALLOWED) {
        provider_log(p, WSREP_LOG_WARN, "Connection not allowed, IP %s not found in allowlist.", ip);
    } else if (status != WSREP_OK) {
        provider_log(p, WSREP_LOG_WARN, "Connection not allowed: the server's allow list has no answer for IP %s (%d)", ip, (int)status);
    }
    return status == WSREP_OK;
}

EXPORT int wsrep_init_allowlist_service_v1(const wsrep_allowlist_service_v1_t *service);
EXPORT int wsrep_init_allowlist_service_v1(const wsrep_allowlist_service_v1_t *service) {
    pthread_mutex_lock(&allowlist_lock);
    allowlist = *service;
    pthread_mutex_unlock(&allowlist_lock);
    return 0;
}

EXPORT void wsrep_deinit_allowlist_service_v1(void);
EXPORT void wsrep_deinit_allowlist_service_v1(void) {
    pthread_mutex_lock(&allowlist_lock);
    allowlist = (wsrep_allowlist_service_v1_t){0};
    while (allowlist_asking > 0) {
        pthread_cond_wait(&allowlist_idle, &allowlist_lock);
    }
    pthread_mutex_unlock(&allowlist_lock);
}

static pthread_mutex_t events_lock = PTHREAD_MUTEX_INITIALIZER; // held during the call, which only writes a file
static wsrep_event_service_v1_t events;

void services_report_eviction(void) {
    pthread_mutex_lock(&events_lock);
    if (events.event_cb) {
        events.event_cb(events.context, "event", "{\"status\": \"evicted\", \"message\": \"This node was evicted. Restart its server\"}");
    }
    pthread_mutex_unlock(&events_lock);
}

EXPORT int wsrep_init_event_service_v1(const wsrep_event_service_v1_t *service);
EXPORT int wsrep_init_event_service_v1(const wsrep_event_service_v1_t *service) {
    pthread_mutex_lock(&events_lock);
    events = *service;
    pthread_mutex_unlock(&events_lock);
    return 0;
}

EXPORT void wsrep_deinit_event_service_v1(void);
EXPORT void wsrep_deinit_event_service_v1(void) { wsrep_init_event_service_v1(&(wsrep_event_service_v1_t){0}); }
