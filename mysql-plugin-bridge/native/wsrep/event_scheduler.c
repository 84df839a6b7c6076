// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

#include "event_scheduler.h"

#include "base/frames.h"
#include "base/led_variable.h"
#include "base/park.h"
#include "base/protections.h"
#include "base/restore_marker.h"
#include "base/scheduler_role.h"
#include "base/symbols.h"
#include "event_mark.h"
#include "event_status.h"
#include "guard/node_facts.h"
#include "key_step.h"
#include "pause.h"
#include "session/health.h"

#include <errno.h>
#include <string.h>

enum { PROTOCOL_WITH_SHARED_EVENTS = PROTOCOL_WITH_KEY_RULES + 1 };

// A scheduler that starts leaves out what was due before. So it repeats no run of the former writer, unless the clocks differ by more.
#define TAKEOVER_DELAY SECOND
#define LOOK_PERIOD (250 * MS)
#define PAUSE_AFTER_FAILURE (10 * SECOND)

static struct {
    _Atomic unsigned long *in_force; // what the server obeys in place of event_scheduler
    unsigned long at_start;
    void *const *object;
    bool (*start)(int *error);
    bool (*stop)(void);
} scheduler;

static struct {
    pthread_mutex_t lock; // for starting and joining
    struct provider *_Atomic provider;
    pthread_t thread;
    _Atomic time_t shared_until; // the other nodes have this node's enabled events as enabled, unless these were altered later
} keeper = {.lock = PTHREAD_MUTEX_INITIALIZER};

bool event_scheduler_take_switch(void) {
    const enum protection protection = server_is_mariadb() ? PROTECTION_EVENTS : PROTECTION_MYSQL_EVENTS;
    _Atomic unsigned long *in_force = symbol_address(SYMBOL_OPT_EVENT_SCHEDULER);
    struct led_variable variable;
    if (scheduler.in_force) {
        return true;
    }
    scheduler.object = symbol_address(SYMBOL_EVENTS_SCHEDULER);
    if (!in_force || !scheduler.object || !symbol_bind(&scheduler.start, SYMBOL_EVENTS_START) ||
        !symbol_bind(&scheduler.stop, SYMBOL_EVENTS_STOP) || !led_variable_find(&variable, "event_scheduler", in_force)) {
        protection_turn_off(protection);
        return false;
    }
    scheduler_role.shown = scheduler.at_start = *in_force == SCHEDULER_ORIGINAL ? SCHEDULER_OFF : *in_force;
    led_variable_lead(variable, &scheduler_role.shown);
    // A MariaDB that loads the provider late has started its scheduler already, and the keeper must know that to stop it.
    // With DISABLED a MariaDB would fail at all DDL on events, also at that of other nodes, and leave.
    if ((*in_force == SCHEDULER_ON && !*scheduler.object) || (*in_force == SCHEDULER_DISABLED && server_is_mariadb())) {
        *in_force = SCHEDULER_OFF;
    }
    scheduler.in_force = in_force;
    return true;
}

static bool only_writer_runs(void) { return scheduler_role.is_shared || keeper.shared_until != EVENT_MARK_NONE; }

static bool may_run(const struct provider *p) {
    const int64_t named_at = scheduler_role.named_at;
    return p->primary && (!only_writer_runs() || (named_at && now_ns() - named_at >= TAKEOVER_DELAY));
}

// Some clusters have the scheduler on for one node only, which need not be the writer. SET GLOBAL on the writer has the last word.
static bool is_turned_on(void) {
    static bool was_on;
    unsigned long original = SCHEDULER_ORIGINAL;
    atomic_compare_exchange_strong(&scheduler_role.shown, &original, scheduler.at_start);
    was_on |= scheduler_role.shown == SCHEDULER_ON;
    if (was_on || !only_writer_runs()) {
        return scheduler_role.shown == SCHEDULER_ON;
    }
    struct text others = {0};
    node_facts_add_values(SCHEDULER_FACT, &others);
    const bool is_on = others.length > 0 && memchr(others.at, '1', others.length);
    text_free(&others);
    return is_on;
}

// The server needs one of its own threads for this.
static void set_scheduler(const struct server_reader *unused, void *context) {
    (void)unused;
    int *error = context;
    if (*scheduler.in_force == SCHEDULER_ON ? scheduler.start(error) : scheduler.stop()) {
        *error = *error ? *error : ENOMEM;
    }
}

// A new writer must first have heard which events the former one has completed.
static bool switch_scheduler(struct provider *p) {
    const bool shall_run = is_turned_on() && may_run(p);
    if (shall_run == (*scheduler.in_force == SCHEDULER_ON) || (shall_run && !pause_has_caught_up(p))) {
        return true;
    }
    if (shall_run && scheduler_role.is_shared) {
        event_status_complete_ended(p);
    }
    *scheduler.in_force = shall_run ? SCHEDULER_ON : SCHEDULER_OFF;
    int error = 0;
    if (event_status_in_session(set_scheduler, &error) && !error) {
        return true;
    }
    *scheduler.in_force = shall_run ? SCHEDULER_OFF : SCHEDULER_ON;
    provider_log(p, WSREP_LOG_WARN, "The event scheduler could not be %s, and is tried again: %s", shall_run ? "started" : "stopped",
                 strerror(error ? error : EAGAIN));
    return false;
}

// The same statement serves both ways, since the group's version decides what the other nodes make of it.
static bool tell_own_events(struct provider *p) {
    const bool is_shared = scheduler_role.is_shared;
    const time_t aim = is_shared ? EVENT_MARK_ALL : EVENT_MARK_NONE;
    if (keeper.shared_until != aim) {
        if (!p->primary || !pause_has_caught_up(p)) {
            return true;
        }
        if (!event_status_repeat_enabled(p, is_shared ? keeper.shared_until : EVENT_MARK_NONE)) {
            return false;
        }
        keeper.shared_until = aim;
    }
    event_mark_renew(p, is_shared);
    return true;
}

static bool server_serves(void) {
    uint32_t known;
    const uint32_t needed = FRAME_HEALTH_ACCEPTS | FRAME_HEALTH_READY;
    return (health_read(&known) & needed) == needed;
}

static void *keep(void *argument) {
    struct provider *p = argument;
    bool has_served = false;
    int64_t switch_at = 0;
    int64_t tell_at = 0;
    while (keeper.provider) {
        const uint32_t seen = scheduler_role.changes;
        const bool serves = server_serves();
        has_served |= serves;
        if (has_served && !health_shuts_down() && *scheduler.object && now_ns() >= switch_at && !switch_scheduler(p)) {
            switch_at = now_ns() + PAUSE_AFTER_FAILURE;
        }
        if (serves && now_ns() >= tell_at && !tell_own_events(p)) {
            tell_at = now_ns() + PAUSE_AFTER_FAILURE;
        }
        park(&scheduler_role.changes, seen, now_ns() + LOOK_PERIOD);
    }
    return NULL;
}

// The server of a restore runs no events, and must send no statement. One whose scheduler is DISABLED could not run them as the writer.
void event_scheduler_start(struct provider *p) {
    const bool has_hooks = p->args.proto_ver == PROTOCOL_WITH_KEY_RULES && !protection_is_off(PROTECTION_EVENTS) &&
                           !protection_is_off(PROTECTION_GUARD);
    if (restore_marker_is_own() || (!has_plugin() && (!server_is_mariadb() || !has_hooks || !event_scheduler_take_switch()))) {
        return;
    }
    const bool can_share = has_hooks && scheduler.at_start != SCHEDULER_DISABLED;
    pthread_mutex_lock(&keeper.lock);
    keeper.provider = scheduler.in_force ? p : NULL;
    if (keeper.provider && thread_start(&keeper.thread, keep, p) != 0) {
        keeper.provider = NULL;
        provider_log(p, WSREP_LOG_ERROR, "There is no thread for the event scheduler, so this node runs no events. Restart its server");
    } else if (keeper.provider && can_share) {
        p->args.proto_ver = PROTOCOL_WITH_SHARED_EVENTS;
    }
    pthread_mutex_unlock(&keeper.lock);
}

void event_scheduler_follow(const wsrep_view_info_t *view) {
    scheduler_role.is_shared = view->proto_ver >= PROTOCOL_WITH_SHARED_EVENTS;
    scheduler_role_changed();
}

void event_scheduler_begin_at(const struct provider *p, const wsrep_gtid_t *position) {
    const time_t marked = keeper.provider == p ? event_mark_read(p, position) : EVENT_MARK_NONE;
    if (marked > keeper.shared_until) {
        keeper.shared_until = marked;
    }
}

void event_scheduler_leave_mark(struct provider *p) {
    if (keeper.shared_until == EVENT_MARK_ALL) {
        event_mark_close(p);
    }
}

// A node that stood still, or was cut off, may not have heard yet that another one is the writer. It has after a read barrier.
void event_scheduler_judge_run(struct provider *p) {
    if (keeper.provider != p || !only_writer_runs()) {
        return;
    }
    scheduler_run_is_refused = !pause_has_heard_all(p) || !may_run(p);
    if (!scheduler_run_is_refused && scheduler_role.is_shared) {
        event_status_repeat_completed(p);
    }
}

void event_scheduler_stop(const struct provider *p) {
    pthread_mutex_lock(&keeper.lock);
    if (p && keeper.provider == p) {
        keeper.provider = NULL;
        scheduler_role_changed();
        pthread_join(keeper.thread, NULL);
    }
    pthread_mutex_unlock(&keeper.lock);
}
