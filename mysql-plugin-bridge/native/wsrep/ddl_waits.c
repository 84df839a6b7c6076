// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

#include "ddl_waits.h"

#include "base/park.h"
#include "base/provider.h"
#include "mariadb/waiting_client.h"
#include "order/event.h"
#include "order/passing.h"
#include "order/trx.h"
#include "session/ddl_report.h"
#include "session/session.h"
#include "unknown_outcome.h"

#include <stdio.h>

// Nobody wakes a waiting client for KILL, or for the loss of the primary view.
#define LOOK_PERIOD (100 * MS)

static bool is_none_open(const struct provider *p) { return p->passing->open == PASSING_NONE_OPEN; }

static struct ddl_waiter waiter_of_client(const struct trx *trx, uint32_t flags, enum ddl_wait purpose) {
    const struct bytes names = {trx->ws.names.at, trx->ws.names.length};
    const bool is_plain = passing_is_plain(flags, names, (struct bytes){trx->ws.data.at, trx->ws.data.length});
    return (struct ddl_waiter){
        .purpose = purpose, .seqno = trx->seqno, .connection = trx->connection_id, .names = names, .is_plain = is_plain};
}

// The server retries a statement after TRX_FAIL, even one that was killed. After SIZE_EXCEEDED it leaves the client the error.
static wsrep_status_t fail_for_good(uint32_t flags, const char *cause) {
    if (!(flags & (WSREP_FLAG_TRX_END | WSREP_FLAG_ISOLATION))) {
        return WSREP_TRX_FAIL; // no client sees an error that is raised while a fragment is sent
    }
    char message[200];
    snprintf(message, sizeof message, "%s for a DDL statement that the cluster runs, see 'carillon status'; try restarting transaction",
             cause);
    waiting_client_fail(message);
    return WSREP_SIZE_EXCEEDED;
}

static wsrep_status_t hold(struct provider *p, struct trx *trx, uint32_t flags, struct ddl_waiter *waiter) {
    struct waiting_client client;
    // Tools know DDL that waits for earlier DDL by the server's own words for that.
    const bool is_ddl = flags & WSREP_FLAG_ISOLATION;
    waiting_client_begin(&client, trx->connection_id,
                         is_ddl ? "Waiting to execute in isolation, after other DDL" : "Waiting for DDL to end on all nodes");
    ddl_report_held(p, 1);
    const int64_t deadline = now_ns() + waiting_client_timeout(&client) * SECOND;
    wsrep_status_t status = WSREP_OK;
    while (status == WSREP_OK && passing_must_wait(p->passing, waiter)) {
        if (trx_must_abort(trx) || waiter->must_give_way) {
            status = WSREP_TRX_FAIL;
        } else if (waiting_client_is_killed(&client)) {
            // A brute-force abort kills the victim's statement, too, and may have come just now.
            status = trx_must_abort(trx) ? WSREP_TRX_FAIL : fail_for_good(flags, "The transaction was killed while it waited");
        } else if (!p->primary || p->closing) {
            status = p->inconsistent ? WSREP_NODE_FAIL : WSREP_CONN_FAIL;
        } else if (now_ns() >= deadline) {
            status = fail_for_good(flags, "The transaction has waited lock_wait_timeout");
        } else {
            passing_sleep(waiter, now_ns() + LOOK_PERIOD);
        }
    }
    passing_forget(p->passing, waiter);
    ddl_report_held(p, -1);
    waiting_client_end(&client);
    return status;
}

wsrep_status_t ddl_hold_back(struct provider *p, struct trx *trx, uint32_t flags) {
    if (!p->passing->may_hold || flags & WSREP_FLAG_ROLLBACK) {
        return WSREP_OK;
    }
    struct ddl_waiter waiter = waiter_of_client(trx, flags, DDL_WAIT_TO_SEND);
    waiter.changes_rows = !(flags & WSREP_FLAG_ISOLATION);
    const wsrep_status_t status = passing_must_wait(p->passing, &waiter) ? hold(p, trx, flags, &waiter) : WSREP_OK;
    if (waiter.outdated_by && waiter.outdated_by <= trx->seen_at_most) {
        trx->seen_at_most = waiter.outdated_by - 1;
    }
    return status;
}

static bool is_stopped(struct provider *p, struct ddl_waiter *waiter) {
    const int64_t open = p->passing->open;
    const bool waits = passing_must_wait(p->passing, waiter);
    if (waits && ddl_report_stopped(p, waiter->seqno)) {
        provider_log(p, WSREP_LOG_INFO, "Write set %lld may not pass DDL %lld, so this node commits nothing until that has ended",
                     (long long)waiter->seqno, (long long)open);
    }
    return waits;
}

bool ddl_await_as_client(struct provider *p, struct trx *trx) {
    if (is_none_open(p)) {
        return true;
    }
    struct ddl_waiter waiter = waiter_of_client(trx, trx->flags, DDL_WAIT_TO_COMMIT);
    while (is_stopped(p, &waiter)) {
        // A transaction gives way by being aborted.
        if (trx->flags & WSREP_FLAG_ISOLATION ? waiter.must_give_way : trx_must_abort(trx)) {
            passing_forget(p->passing, &waiter);
            return false;
        }
        passing_sleep(&waiter, PARK_FOREVER);
    }
    return true;
}

static void await_commit(struct provider *p, struct ddl_waiter *waiter) {
    while (is_stopped(p, waiter)) {
        passing_sleep(waiter, PARK_FOREVER);
    }
}

void ddl_await_for_replay(struct provider *p, struct trx *trx) {
    if (!is_none_open(p)) {
        struct ddl_waiter waiter = waiter_of_client(trx, trx->flags, DDL_WAIT_TO_COMMIT);
        await_commit(p, &waiter);
    }
}

static bool has_effect(const struct event *event) { return event->certified && !(event->flags & WSREP_FLAG_ROLLBACK); }

static struct ddl_waiter waiter_of_applier(const struct event *event) {
    const bool is_plain = passing_is_plain(event->flags, event->names, (struct bytes){event->data, event->data_length});
    return (struct ddl_waiter){.purpose = DDL_WAIT_TO_COMMIT, .seqno = event->seqno, .names = event->names, .is_plain = is_plain};
}

void ddl_await_as_applier(struct provider *p, const struct event *event) {
    if (!is_none_open(p) && has_effect(event)) {
        struct ddl_waiter waiter = waiter_of_applier(event);
        await_commit(p, &waiter);
    }
}

bool ddl_stops(struct provider *p, const struct event *event) {
    if (is_none_open(p) || !has_effect(event)) {
        return false;
    }
    struct ddl_waiter waiter = waiter_of_applier(event);
    const bool waits = passing_must_wait(p->passing, &waiter);
    passing_forget(p->passing, &waiter);
    return waits;
}

void ddl_await_end(struct provider *p) { passing_await(p->passing, DDL_WAIT_FOR_END, WSREP_SEQNO_UNDEFINED, PARK_FOREVER); }

static bool await_release(struct provider *p, struct ddl_waiter *waiter, const struct waiting_client *client) {
    int64_t primary_at = now_ns();
    while (passing_must_wait(p->passing, waiter)) {
        const int64_t now = now_ns();
        primary_at = p->primary ? now : primary_at;
        const int64_t patience = p->options.fate_timeout;
        if ((patience && now - primary_at >= patience) || p->closing || p->inconsistent || waiting_client_is_killed(client)) {
            return false;
        }
        passing_sleep(waiter, now + LOOK_PERIOD);
    }
    return true;
}

void ddl_await_release(struct provider *p, int64_t seqno, uint64_t connection) {
    if (!ddl_report_has_promised(p, seqno)) {
        return;
    }
    struct waiting_client client;
    waiting_client_begin(&client, connection, "Waiting for DDL to end on the other nodes");
    struct ddl_waiter waiter = {.purpose = DDL_WAIT_FOR_RELEASE, .seqno = seqno};
    const bool is_released = await_release(p, &waiter, &client);
    passing_forget(p->passing, &waiter);
    waiting_client_end(&client);
    ddl_report_withdraw_promise(p, seqno);
    if (!is_released) {
        provider_log(p, WSREP_LOG_WARN, "DDL %lld has ended on this node, which cannot learn whether it has on the others. Connection %llu "
                     "ends without an answer", (long long)seqno, (unsigned long long)connection);
        client_end();
    }
}
