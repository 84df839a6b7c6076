// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

// The server updates its variables only in SET GLOBAL, so a thread of the provider runs that statement. The reader cannot do so: a client's
// SET GLOBAL holds the lock of the variables while it waits for the reader.
#include "option_display.h"

#include "base/frames.h"
#include "base/provider.h"
#include "base/symbols.h"
#include "base/text.h"
#include "incoming.h"
#include "mariadb/local_query.h"
#include "mariadb/parameters.h"
#include "session/health.h"
#include "session/session.h"

#include <stdlib.h>

void option_display_init(struct option_display *display) {
    pthread_mutex_init(&display->lock, NULL);
    pthread_cond_init(&display->changed, NULL);
}

void option_display_destroy(struct option_display *display) {
    free(display->changes);
    pthread_cond_destroy(&display->changed);
    pthread_mutex_destroy(&display->lock);
}

// A MariaDB that waits for its group, or shuts down, runs no statement.
static bool server_runs_statements(void) {
    uint32_t known;
    const uint32_t set = health_read(&known);
    return !(known & FRAME_HEALTH_ACCEPTS) || set & FRAME_HEALTH_ACCEPTS;
}

static bool has_variable_for_each_option(void) {
    bool (*is_enabled)(void);
    *(void **)&is_enabled = symbol_address(SYMBOL_WSREP_PROVIDER_PLUGIN_ENABLED);
    return is_enabled && is_enabled();
}

static bool show(const char *changes, struct text *error) {
    if (has_plugin()) {
        return plugin_traits.show_options(error);
    }
    if (!local_query_is_possible()) {
        text_format(error, "it runs no statements of a plugin");
        return false;
    }
    struct text statement = {0};
    if (has_variable_for_each_option()) {
        parameters_statement(&statement, changes);
    } else {
        text_format(&statement, "SET GLOBAL wsrep_provider_options = ''");
    }
    const bool ok = !statement.failed && local_query(statement.at, error);
    text_free(&statement);
    return ok;
}

static void answer(struct provider *p, uint64_t id, const char *error) {
    struct frame_out out;
    frame_begin(&out, FRAME_OPTIONS_TAKEN, id);
    frame_put_text(&out, error);
    session_send_frame(p, &out);
    frame_out_free(&out);
}

// Called with the lock, and returns with it.
static void serve(struct provider *p, bool can_show) {
    struct option_display *display = p->display;
    const uint64_t id = display->latest;
    const bool is_awaited = !display->is_answered;
    char *changes = NULL;
    if (can_show) {
        changes = display->changes;
        display->changes = NULL;
    }
    display->is_answered = true;
    display->is_busy = can_show;
    pthread_mutex_unlock(&display->lock);
    struct text error = {0};
    const bool ok = !changes || show(changes, &error);
    if (is_awaited) {
        answer(p, id, ok ? "" : error.length ? error.at : "memory ran out");
    }
    text_free(&error);
    free(changes);
    pthread_mutex_lock(&display->lock);
    display->is_busy = false;
    pthread_cond_broadcast(&display->changed);
}

static void *display_main(void *argument) {
    struct provider *p = argument;
    struct option_display *display = p->display;
    pthread_mutex_lock(&display->lock);
    while (!display->stop) {
        const bool can_show = display->changes && server_runs_statements();
        if (can_show || !display->is_answered) {
            serve(p, can_show);
        } else if (display->changes) {
            struct timespec until;
            clock_gettime(CLOCK_REALTIME, &until);
            until.tv_sec++;
            pthread_cond_timedwait(&display->changed, &display->lock, &until);
        } else {
            pthread_cond_wait(&display->changed, &display->lock);
        }
    }
    pthread_mutex_unlock(&display->lock);
    return NULL;
}

// Most servers never need the thread, so it starts with the first change.
static bool enqueue(struct provider *p, uint64_t id, const char *changes) {
    struct option_display *display = p->display;
    pthread_mutex_lock(&display->lock);
    char *all = options_changed(display->changes ? display->changes : "", changes);
    if (all) {
        free(display->changes);
        display->changes = all;
        display->latest = id;
        display->is_answered = false;
        display->started = display->started || thread_start(&display->thread, display_main, p) == 0;
        pthread_cond_broadcast(&display->changed);
    }
    const bool ok = all && display->started;
    pthread_mutex_unlock(&display->lock);
    return ok;
}

bool on_options_changed(struct incoming *f) {
    char *changes = frame_get_text(&f->in);
    char *all = frame_get_text(&f->in);
    bool ok = frame_read(&f->in);
    if (ok) {
        debug_sync_set(&f->p->debug_sync, changes);
        options_accepted(&f->p->options, changes, all);
        ok = enqueue(f->p, f->id, changes);
    }
    free(changes);
    free(all);
    return ok;
}

void option_display_settle(struct provider *p) {
    struct option_display *display = p->display;
    pthread_mutex_lock(&display->lock);
    // A running server disconnects within a SET GLOBAL, whose locks the statement may wait for.
    while (display->is_busy && !server_runs_statements()) {
        pthread_cond_wait(&display->changed, &display->lock);
    }
    pthread_mutex_unlock(&display->lock);
}

void option_display_stop(struct provider *p) {
    struct option_display *display = p->display;
    pthread_mutex_lock(&display->lock);
    display->stop = true;
    pthread_cond_broadcast(&display->changed);
    pthread_mutex_unlock(&display->lock);
    if (display->started) {
        pthread_join(display->thread, NULL);
        display->started = false;
    }
}
