// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

#include "locked_commit.h"

#include "base/park.h"
#include "client/waits.h"
#include "order/other_writers.h"
#include "order/shield.h"
#include "order/trx.h"
#include "session/session.h"
#include "sql/statement.h"
#include "write_set/lock_keys.h"

#define LOOK_PERIOD MS

enum { ATTEMPTS_MAX = 10, CLAIM_LEVEL_MAX = 9, BYTES_OF_SHORTEST_CLAIM = 1 << 20 };
// A client that has lost so often would starve, since the winner's node is always the first to begin anew. The client may not try again at
// all, so its claims stay short.
enum { LOSSES_WITHOUT_CLAIM = 8, LOSSES_MAX = 15 };

static int claiming_losses(const struct client *client) {
    return client->losses > LOSSES_WITHOUT_CLAIM ? client->losses - LOSSES_WITHOUT_CLAIM : 0;
}

bool locked_commit_begin(struct trx *trx, struct lock_attempts *attempts) {
    const bool has_claimed = trx->locker && claiming_losses(trx->locker) > 1;
    *attempts = (struct lock_attempts){.claims_since = has_claimed ? trx->locker->claims_since : INT64_MAX};
    return !trx->locker || lock_keys_add_markers(&trx->locker->locks, &trx->ws, &attempts->notes);
}

static struct bytes names_of(const struct trx *trx) { return (struct bytes){trx->ws.names.at, trx->ws.names.length}; }

// Earlier claims go first. The transaction keeps its locks meanwhile, so it fails here if an applier needs one of them.
static wsrep_status_t await_turn(struct provider *p, struct trx *trx, const struct lock_attempts *attempts) {
    const int64_t received = p->session->received;
    const int64_t before = attempts->claims_since < received ? attempts->claims_since : received;
    while (other_writers_claim(names_of(trx), before) && !trx_must_abort(trx)) {
        other_writers_await_release(now_ns() + LOOK_PERIOD);
    }
    enum wait_end end = WAIT_OVER;
    if (attempts->count > 0) {
        trx->locker->is_committing = true;
        end = await_appliers(p, trx->locker->session, p->session->received, now_ns() + p->options.causal_read_timeout);
        trx->locker->is_committing = false;
    }
    return end == WAIT_CUT_OFF ? WSREP_CONN_FAIL : end != WAIT_OVER || trx_must_abort(trx) ? WSREP_TRX_FAIL : WSREP_OK;
}

// A claim must last until the next attempt is ordered, which takes longer for a large write set.
static uint32_t claim_level(const struct trx *trx, int failures) {
    uint32_t level = (uint32_t)(failures + 1) / 2;
    for (size_t bytes = BYTES_OF_SHORTEST_CLAIM; level > 0 && bytes < trx->ws.data.length; bytes *= 2) {
        level++;
    }
    return level < CLAIM_LEVEL_MAX ? level : CLAIM_LEVEL_MAX;
}

// The reader notes a write set before it counts it as received, so that is read first. The other nodes roll back the fragments of what has
// failed once, and appliers wait for LOCK TABLES instead of aborting its holder. So neither is sent again.
static struct lock_outlook look_out(struct provider *p, const struct trx *trx, const struct lock_attempts *attempts) {
    const struct held_locks *locks = &trx->locker->locks;
    struct lock_outlook outlook = {.received = p->session->received, .latest_marker = other_writers_latest_marker};
    outlook.applied = monitor_reached(&p->apply);
    outlook.unshielded = p->shield->doubt ? INT64_MAX : p->shield->until;
    outlook.is_last = attempts->count + 1 == ATTEMPTS_MAX || trx->previous_seqno >= 0 || locks->is_under_table_locks;
    const int64_t since = locks->table_count > 0 ? locks->tables[0].since : outlook.applied;
    outlook.is_alone = attempts->count == 0 && !outlook.is_last && outlook.unshielded <= since && other_writers_are_idle(since, now_ns());
    return outlook;
}

static bool probe_locked_tables(const struct client *client, const struct lock_outlook *outlook, struct write_set *ws) {
    bool ok = !client->locked_tables.failed;
    for (const char *database = NULL, *table = NULL; ok && names_next(&client->locked_tables, &database, &table);) {
        ok = lock_keys_probe_table(database, table, outlook, ws);
    }
    return ok;
}

static bool add_probes(struct provider *p, struct trx *trx, const struct lock_attempts *attempts) {
    const struct client *client = trx->locker;
    const struct lock_outlook outlook = look_out(p, trx, attempts);
    return lock_keys_add_probes(&client->locks, &outlook, &trx->ws) &&
           (!client->locks.is_under_table_locks || probe_locked_tables(client, &outlook, &trx->ws));
}

// DDL under LOCK TABLES would otherwise destroy a row that one server would have written after the unlock.
static bool add_probes_of_ddl(struct provider *p, struct trx *trx) {
    void *session = client_provider && !has_plugin() ? client_session() : NULL;
    const struct client *client = session && client_has_locked_tables(session) ? client_find(session) : NULL;
    const struct lock_outlook outlook = {.received = p->session->received, .applied = monitor_reached(&p->apply), .is_of_ddl = true};
    return !client || client_server->kind_of(session) != RUN_BY_CLIENT || probe_locked_tables(client, &outlook, &trx->ws);
}

wsrep_status_t locked_commit_prepare(struct provider *p, struct trx *trx, struct lock_attempts *attempts) {
    trx->ws.probes.length = 0;
    if (p->session->knows_locks && trx->flags & WSREP_FLAG_ISOLATION) {
        return add_probes_of_ddl(p, trx) ? WSREP_OK : WSREP_NODE_FAIL;
    }
    if (!trx->locker || !p->session->knows_locks) {
        return WSREP_OK;
    }
    if (attempts->count == 2) {
        attempts->claims_since = trx->call.seqno;
    }
    const wsrep_status_t status = await_turn(p, trx, attempts);
    if (status != WSREP_OK) {
        return status;
    }
    // The locks of a replica's transaction have served on its source.
    const bool is_judged = client_server->kind_of(trx->locker->session) == RUN_BY_CLIENT;
    const int failures = attempts->count + claiming_losses(trx->locker);
    const uint32_t notes = attempts->notes | claim_level(trx, failures) << WS_NOTE_CLAIM_SHIFT;
    const bool ok =
        (!notes || ws_append_probe(&trx->ws, NULL, 0, WS_PROBE_IS_NOTE | notes)) && (!is_judged || add_probes(p, trx, attempts));
    return ok ? WSREP_OK : WSREP_NODE_FAIL;
}

void locked_commit_end(const struct trx *trx) {
    struct client *client = trx->locker;
    if (client) {
        client->losses = trx->call.conflict ? client->losses + (client->losses < LOSSES_MAX) : 0;
        client->claims_since = trx->call.seqno;
    }
}
