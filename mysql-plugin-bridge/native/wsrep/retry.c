// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

#include "retry.h"

#include "base/intended_wait.h"
#include "base/park.h"
#include "base/provider.h"
#include "mariadb/failed_write_set.h"
#include "order/event.h"
#include "session/disk_space.h"
#include "session/health.h"
#include "session/retry_notice.h"

#include <stdio.h>
#include <stdlib.h>

#define FIRST_PAUSE (10 * MS)
#define LONGEST_PAUSE (10 * SECOND) // the server logs each failure
#define LOOK_PERIOD (100 * MS)
#define QUIET_TIME SECOND           // deadlocks between appliers are over by then

// Clients can write during each try, and must not keep a node whose data differs in the cluster for ever.
enum { TRIES_ALONE_MAX = 8 };

// With less than this a server can fail with any error.
#define ROOM_MIN (8ULL << 20)

// These errors say nothing about the data. The numbers below 3000 mean the same on both servers.
static const unsigned ERRORS_OF_NODE[] = {
    3, 20, 1021, 1026, 1114, 1030,              // a file cannot be written, a disk or a table is full, or the engine has failed
    23, 1004, 1016, 1024,                       // a file cannot be made, opened or read
    5, 1037, 1038, 1041, 1135, 1206, 1637,      // memory, threads, room for locks or undo slots are used up
    1197, 1705,                                 // max_binlog_cache_size, max_binlog_stmt_cache_size
    1205, 1213,                                 // a lock wait has timed out, or was a deadlock
    1317, 1969, 3024,                           // the statement was interrupted, or has timed out
    3019, 3675,                                 // MySQL: the undo log is full, there is no room for a tablespace
};

static _Thread_local struct retry *followed;
static _Thread_local bool is_put_off;

static uint64_t room(const struct provider *p) { return disk_free_bytes(p->args.data_dir); }

static bool belongs_to_node(const struct provider *p, unsigned error) {
    for (size_t i = 0; i < sizeof ERRORS_OF_NODE / sizeof *ERRORS_OF_NODE; i++) {
        if (ERRORS_OF_NODE[i] == error) {
            return true;
        }
    }
    return room(p) < ROOM_MIN;
}

// The latest failure has a cause that only time removes.
static bool may_pass(const struct retry *retry) { return retry->is_of_node || retry->rivals == RIVALS_LINGER; }

void retry_init(void) { failed_write_set_init(retry_puts_off); }

void retry_follow(struct retry *retry) {
    followed = retry;
    is_put_off &= !retry;
}

bool retry_puts_off(unsigned error, const char *message) {
    struct retry *retry = followed;
    if (!retry || !(retry->event->flags & WSREP_FLAG_TRX_START) || atomic_load(&retry->p->inconsistent)) {
        return false;
    }
    const bool is_watched = retry->rivals != RIVALS_UNKNOWN;
    const bool is_disturbed = is_watched && retry->tries_alone < TRIES_ALONE_MAX && rivals_have_written();
    retry->has_met_rivals |= is_disturbed;
    retry->is_of_node = belongs_to_node(retry->p, error);
    is_put_off = may_pass(retry) || is_disturbed || (!is_watched && retry->event->members == 0);
    if (is_put_off) {
        retry->first_failed_at = retry->failures++ ? retry->first_failed_at : now_ns();
        snprintf(retry->reason, sizeof retry->reason, "error %u, %s", error, message);
        failed_write_set_remove_dump(retry->event->seqno);
    }
    return is_put_off;
}

bool retry_is_put_off(void) { return is_put_off; }

const struct event *retry_without_rivals(void) { return followed && followed->rivals != RIVALS_UNKNOWN ? followed->event : NULL; }

static void announce(struct retry *retry) {
    if (!retry->is_announced) {
        provider_log(retry->p, WSREP_LOG_WARN, "Write set %lld waits, and this server applies nothing meanwhile: %s. Remove the cause. "
                     "The node then continues by itself", (long long)retry->event->seqno, retry->reason);
        intended_wait_begin();
    }
    retry->is_announced = true;
    retry_notice_set(retry->event->seqno, retry->reason);
}

// MariaDB's shutdown would wait for the applier, or else store a position behind the write set. A crash keeps the position true.
static void end_if_shut_down(const struct retry *retry) {
    if (retry->is_announced && !has_plugin() && health_shuts_down()) {
        provider_log(retry->p, WSREP_LOG_WARN, "The server exits without a shutdown, because write set %lld still waits. It applies that "
                     "write set after its next start", (long long)retry->event->seqno);
        _exit(EXIT_FAILURE);
    }
}

// Returns false if the plugin's server stops. Its next try then leaves the write set for the next start.
static bool wait_until(struct retry *retry, int64_t deadline) {
    const int64_t next_look = now_ns() + LOOK_PERIOD;
    _Atomic uint32_t nobody_wakes = 0;
    park(&nobody_wakes, 0, deadline < next_look ? deadline : next_look);
    if (now_ns() - retry->first_failed_at >= QUIET_TIME) {
        announce(retry);
    }
    end_if_shut_down(retry);
    return !has_plugin() || !(health_shuts_down() || atomic_load(&retry->p->closing));
}

static void pause_longer(struct retry *retry) {
    retry->pause_ns = retry->pause_ns == 0 ? FIRST_PAUSE : retry->pause_ns < LONGEST_PAUSE / 2 ? 2 * retry->pause_ns : LONGEST_PAUSE;
    const int64_t deadline = now_ns() + retry->pause_ns;
    const uint64_t before = room(retry->p);
    while (wait_until(retry, deadline) && now_ns() < deadline) {
        const uint64_t now = room(retry->p);
        if (now > before && now - before >= ROOM_MIN) {
            break;
        }
    }
}

void retry_pause(struct retry *retry) {
    if (may_pass(retry) && retry->failures > 1) {
        pause_longer(retry);
    }
    const bool aborts = retry->failures > 0 && !retry->is_of_node;
    retry->rivals = aborts ? rivals_abort(retry->p, retry->event) : RIVALS_UNKNOWN;
    retry->has_met_rivals |= retry->rivals == RIVALS_ROLLED_BACK || retry->rivals == RIVALS_LINGER;
    retry->tries_alone += aborts;
}

void retry_prepare(struct retry *retry, uint32_t flags) {
    const uint32_t whole = WSREP_FLAG_TRX_START | WSREP_FLAG_TRX_END;
    if ((flags & whole) == whole || flags & (WSREP_FLAG_ISOLATION | WSREP_FLAG_ROLLBACK) || has_plugin()) {
        return;
    }
    // The server stores a fragment once as rows, and once in its table of fragments.
    const uint64_t needed = ROOM_MIN + 2 * (uint64_t)retry->event->data_length;
    retry->first_failed_at = now_ns();
    while (room(retry->p) < needed && !atomic_load(&retry->p->inconsistent)) {
        snprintf(retry->reason, sizeof retry->reason, "the disk of the data directory is full");
        wait_until(retry, PARK_FOREVER);
    }
}

void retry_end(struct retry *retry, bool is_applied) {
    const long long seqno = retry->event->seqno;
    if (retry->is_announced) {
        intended_wait_end();
        retry_notice_set(WSREP_SEQNO_UNDEFINED, "");
        provider_log(retry->p, WSREP_LOG_INFO, "Write set %lld waits no longer, after %lld s", seqno,
                     (long long)((now_ns() - retry->first_failed_at) / SECOND));
    } else if (is_applied && retry->has_met_rivals) {
        provider_log(retry->p, WSREP_LOG_INFO, "Write set %lld has failed beside open transactions of clients, and was applied after their "
                     "rollback: %s", seqno, retry->reason);
    } else if (is_applied && retry->failures == 1 && !retry->is_of_node) {
        provider_log(retry->p, WSREP_LOG_WARN, "Write set %lld has failed beside earlier write sets, and was applied after them: %s", seqno,
                     retry->reason);
    }
}
