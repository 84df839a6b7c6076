// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

#include "provider.h"

#include <signal.h>
#include <stdarg.h>
#include <stdio.h>

struct plugin_traits plugin_traits;

void provider_log(const struct provider *p, wsrep_log_level_t level, const char *format, ...) {
    char text[1024];
    va_list args;
    va_start(args, format);
    vsnprintf(text, sizeof text, format, args);
    va_end(args);
    if (p->args.logger_cb) {
        p->args.logger_cb(level, text);
    } else {
        fprintf(stderr, "carillon: %s\n", text);
    }
}

void provider_group(struct provider *p, wsrep_uuid_t *uuid) {
    pthread_mutex_lock(&p->lock);
    *uuid = p->group;
    pthread_mutex_unlock(&p->lock);
}

int thread_start(pthread_t *thread, void *(*run)(void *), struct provider *p) {
    sigset_t all;
    sigset_t before;
    sigfillset(&all);
    pthread_sigmask(SIG_SETMASK, &all, &before);
    const int error = pthread_create(thread, NULL, run, p);
    pthread_sigmask(SIG_SETMASK, &before, NULL);
    return error;
}

void provider_lose(struct provider *p, int64_t seqno) {
    int64_t lost = atomic_load(&p->lost);
    while (seqno < lost && !atomic_compare_exchange_weak(&p->lost, &lost, seqno)) {
    }
}

int64_t provider_released(struct provider *p) {
    const int64_t reached = monitor_reached(&p->apply);
    const int64_t lost = atomic_load(&p->lost); // after it
    return reached < lost ? reached : lost - 1;
}
