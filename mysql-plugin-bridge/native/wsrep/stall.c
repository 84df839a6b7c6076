// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

#include "stall.h"

#include "base/intended_wait.h"
#include "base/park.h"
#include "base/provider.h"
#include "base/thread_meter.h"
#include "base/wait_chain.h"
#include "order/feed.h"
#include "order/hold.h"
#include "order/passing.h"
#include "order/trx.h"
#include "session/health.h"
#include "session/session.h"
#include "session/status.h"
#include "watch.h"

#include <stdio.h>
#include <string.h>

// Time counts in looks, which do not pass while this thread gets no processor either.
#define LOOK_PERIOD (250 * MS)
#define LEAST_TIMEOUT SECOND
#define QUESTION_PERIOD SECOND

enum {
    LONG_PATIENCE = 6,     // timeouts: before a client is ended, and for a wait without a known cause on an overloaded machine
    WORK_WEIGHT = 4,       // a look that finds work makes up for so many that find none
    THREAD_DIVISOR = 50,   // of a processor: a thread that polls needs less
    PROCESS_DIVISOR = 5,   // the same for a whole server
    SPIN_TIMEOUTS = 60,    // a transaction may use the processor for so many timeouts,
    BYTES_A_SECOND = 10000 // and a second more for so many of its bytes
};

// What is known of the write set that has the turn. It begins anew when the order moves.
struct standstill {
    int64_t turn;
    int64_t lasted;
    int64_t idle;   // the part of that in which nothing was done for the write set, less what was done; at most the timeout
    int64_t worked; // the part in which its thread had a processor
    int64_t stalled_for; // 0: it is not
    int64_t told_at;     // like the next: what `lasted` was then; 0: never
    int64_t ended_at;
    int told_links;
    bool is_work_told;
    struct turn_owner owner;
    struct thread_meter meter;
    struct process_meter process;
    struct wait_chain chain;
};

static bool has_work(struct provider *p, int64_t reached) {
    return reached >= 0 && atomic_load(&p->session->received) > reached && p->primary && !p->closing && !p->inconsistent &&
           p->lost == INT64_MAX;
}

// The operator learns of each of these in another way.
static bool is_held_on_purpose(struct provider *p, int64_t reached) {
    struct feed *feed = p->feed;
    pthread_mutex_lock(&feed->lock);
    const bool is_held = (feed->paused && reached >= feed->paused_after) || feed->starts > 0 || feed->sst_asked ||
                         (feed->donates && feed->exclusive);
    pthread_mutex_unlock(&feed->lock);
    const struct backup_lock lock = atomic_load(&p->health->notices.metadata_lock);
    return is_held || lock.kind != BACKUP_LOCK_NONE || hold_limit(p->hold) <= reached || intended_wait_is_on();
}

static void note_if_owner(struct trx *trx, void *argument) {
    struct standstill *s = argument;
    if (trx->seqno == s->turn) {
        s->owner = (struct turn_owner){.os_thread = trx->os_thread, .connection = trx->connection_id, .bytes = trx->sent_bytes};
    }
}

static void find_owner(struct provider *p, struct standstill *s) {
    if (!watch_find_owner(p, s->turn, &s->owner)) {
        trx_each(p, note_if_owner, s);
    }
}

// DDL and rollbacks leave their work to other threads of the server, and so does the comparison that follows DDL.
static bool depends_on_others(struct provider *p, const struct standstill *s) {
    const bool is_ddl = s->owner.is_ddl || passing_has_statement(p->passing);
    return wait_chain_ends_in_work(&s->chain) || (is_ddl && !wait_chain_client(&s->chain));
}

// A thread that spins must not pass for a large transaction for ever.
static bool has_worked_too_long(const struct standstill *s, int64_t timeout) {
    return (s->worked - (int64_t)(s->owner.bytes / BYTES_A_SECOND) * SECOND) / SPIN_TIMEOUTS > timeout;
}

static void weigh(struct provider *p, struct standstill *s, int64_t timeout, enum thread_activity activity) {
    const bool is_overloaded = machine_is_overloaded();
    const bool process_works = process_meter_sample(&s->process, PROCESS_DIVISOR);
    const bool is_active = activity == THREAD_WORKS || activity == THREAD_READY || activity == THREAD_IN_IO;
    s->worked += activity == THREAD_WORKS ? LOOK_PERIOD : 0;
    if (depends_on_others(p, s) ? is_active || process_works || is_overloaded : is_active && !has_worked_too_long(s, timeout)) {
        s->idle = s->idle > WORK_WEIGHT * LOOK_PERIOD ? s->idle - WORK_WEIGHT * LOOK_PERIOD : 0;
    } else {
        const bool may_be_slowness = s->chain.count <= 1 && (is_overloaded || activity == THREAD_HANGS_IN_IO);
        s->idle += may_be_slowness ? LOOK_PERIOD / LONG_PATIENCE : LOOK_PERIOD;
    }
    s->idle = s->idle < timeout ? s->idle : timeout;
    s->stalled_for = s->idle == timeout || (s->stalled_for && s->idle > 0) ? s->stalled_for + LOOK_PERIOD : 0;
}

static bool is_overdue(const struct standstill *s, int64_t timeout) { return s->stalled_for / (LONG_PATIENCE - 1) >= timeout; }

static void ask(struct provider *p, struct standstill *s, int64_t timeout) {
    struct turn_owner ddl = {0};
    if (p->passing->open != PASSING_NONE_OPEN) {
        watch_find_owner(p, p->passing->open, &ddl);
    }
    const bool ends_clients = is_overdue(s, timeout) && !status_desynced(p) && s->lasted - s->ended_at >= timeout;
    s->ended_at = ends_clients ? s->lasted : s->ended_at;
    wait_inquiry_ask(p->wait_inquiry, (struct wait_question){s->turn, s->owner.connection, ddl.connection, ends_clients});
}

static void publish(struct provider *p, const struct standstill *s, enum stall_kind kind, const char *reason) {
    struct stall_notice notice = {kind, (uint32_t)(s->lasted / SECOND), (uint32_t)wait_chain_client(&s->chain), ""};
    snprintf(notice.text, sizeof notice.text, "%s", reason);
    notices_set_stall(&p->health->notices, &notice);
}

static void tell_waits(const struct standstill *s, struct text *text) {
    wait_chain_tell(&s->chain, text);
    if (s->chain.count == 0) {
        text_format(text, "Write set %lld is next.", (long long)s->turn);
    }
}

static const char *what_the_thread_does(const struct standstill *s, int64_t timeout, enum thread_activity activity) {
    return !s->owner.os_thread               ? "No thread works on it."
           : activity == THREAD_HANGS_IN_IO  ? "Its thread waits for a disk that does not answer."
           : has_worked_too_long(s, timeout) ? "Its thread has worked far too long for its size."
                                             : "Its thread sleeps, and the server names no lock that it waits for.";
}

static void report_stall(struct provider *p, struct standstill *s, int64_t timeout, enum thread_activity activity) {
    struct text text = {0};
    tell_waits(s, &text);
    if (s->chain.count <= 1) {
        text_format(&text, " %s", what_the_thread_does(s, timeout, activity));
    }
    const char *waits = text.failed ? "" : text.at;
    if (!s->told_at || (s->chain.count != s->told_links && s->lasted - s->told_at >= timeout)) {
        provider_log(p, WSREP_LOG_WARN, "Stall: this node has committed nothing for %lld s, and fails its health checks. %s",
                     (long long)(s->lasted / SECOND), waits);
        s->told_at = s->lasted;
        s->told_links = s->chain.count;
    }
    publish(p, s, is_overdue(s, timeout) && !wait_chain_client(&s->chain) ? STALL_HANGS : STALL_WAITS, waits);
    text_free(&text);
}

static void report_reason(struct provider *p, struct standstill *s, enum stall_kind kind) {
    struct text text = {0};
    tell_waits(s, &text);
    const char *waits = text.failed ? "" : text.at;
    if (!s->is_work_told) {
        provider_log(p, WSREP_LOG_INFO, "This node has committed nothing for %lld s, because %s. %s", (long long)(s->lasted / SECOND),
                     kind == STALL_BACKUP ? "a backup has a lock" : "one statement or transaction takes long", waits);
        s->is_work_told = true;
    }
    publish(p, s, kind, waits);
    text_free(&text);
}

static void look_at_standstill(struct provider *p, struct standstill *s) {
    const int64_t timeout = p->options.stall_timeout > LEAST_TIMEOUT ? p->options.stall_timeout : LEAST_TIMEOUT;
    s->lasted += LOOK_PERIOD;
    find_owner(p, s);
    wait_inquiry_read(p->wait_inquiry, s->turn, &s->chain);
    const enum thread_activity activity = thread_meter_sample(&s->meter, s->owner.os_thread, THREAD_DIVISOR);
    // A backup that locks single tables says so by desyncing the node.
    const bool is_backup = wait_chain_awaits_backup(&s->chain) || (wait_chain_client(&s->chain) && status_desynced(p));
    if (is_backup) {
        s->idle = s->stalled_for = 0;
    } else {
        weigh(p, s, timeout, activity);
    }
    if ((s->lasted + LOOK_PERIOD) % QUESTION_PERIOD == 0 && s->lasted >= timeout / 4) {
        ask(p, s, timeout);
    }
    if (s->stalled_for) {
        report_stall(p, s, timeout, activity);
    } else if (s->lasted >= timeout && s->idle == 0) {
        report_reason(p, s, is_backup ? STALL_BACKUP : STALL_WORKS);
    }
}

static void begin_anew(struct provider *p, struct standstill *s, int64_t turn) {
    if (s->told_at && turn > s->turn) {
        provider_log(p, WSREP_LOG_INFO, "The stall has ended: this node commits again after %lld s", (long long)(s->lasted / SECOND));
    }
    if (s->lasted) {
        notices_set_stall(&p->health->notices, &(struct stall_notice){0});
        memset(s, 0, sizeof *s);
    }
    s->turn = turn;
}

static void *check(void *provider) {
    struct provider *p = provider;
    struct standstill s = {0};
    bool had_work = false;
    while (!p->stall_check->stops) {
        const int64_t reached = monitor_reached(&p->apply);
        const bool waits = has_work(p, reached) && !is_held_on_purpose(p, reached);
        if (waits && had_work && reached + 1 == s.turn) {
            look_at_standstill(p, &s);
        } else {
            begin_anew(p, &s, reached + 1);
        }
        had_work = waits;
        for (const int64_t next = now_ns() + LOOK_PERIOD; !p->stall_check->stops && now_ns() < next;) {
            park(&p->stall_check->stops, false, next);
        }
    }
    return NULL;
}

void stall_check_start(struct provider *p) {
    struct stall_check *stall_check = p->stall_check;
    const int error = atomic_exchange(&stall_check->is_started, true) ? 0 : thread_start(&stall_check->thread, check, p);
    if (error) {
        stall_check->is_started = false; // the next applier tries again
        provider_log(p, WSREP_LOG_ERROR, "No thread to look for stalls: the health checks pass even if this node commits nothing (%s)",
                     strerror(error));
    }
}

void stall_check_stop(struct provider *p) {
    struct stall_check *stall_check = p->stall_check;
    stall_check->stops = true;
    unpark(&stall_check->stops);
    if (atomic_exchange(&stall_check->is_started, false)) {
        pthread_join(stall_check->thread, NULL);
    }
}
