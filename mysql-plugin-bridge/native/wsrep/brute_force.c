// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

// The server aborts a client's transaction whose locks a write set needs.
#include "api.h"
#include "base/provider.h"
#include "conflicts.h"
#include "guard/guard.h"
#include "order/passing.h"
#include "order/trx.h"
#include "session/calls.h"

// Under trx.lock: whether the transaction commits by itself, whatever write set `bf_seqno` needs of it.
static bool is_safe_from(struct provider *p, const struct trx *trx, int64_t bf_seqno) {
    if (trx->seqno < 0 || !(trx->flags & WSREP_FLAG_TRX_END)) {
        return false; // a fragment commits for itself: its transaction goes on afterwards, with its locks
    }
    if (trx->state != TRX_CERTIFIED && trx->seqno <= monitor_reached(&p->apply)) {
        return false; // it is over, and only its release is missing
    }
    if (trx->state == TRX_COMMITTING || trx->state == TRX_ORDERED_COMMIT) {
        return true;
    }
    return bf_seqno >= 0 ? trx->seqno < bf_seqno : trx->state == TRX_MUST_REPLAY || trx->state == TRX_REPLAYING;
}

// Under trx.lock: whether the transaction has yet to learn that it is a victim.
static bool needs_mark(const struct trx *trx) {
    const bool fragment_commits = !(trx->flags & WSREP_FLAG_TRX_END) && (trx->state == TRX_COMMITTING || trx->state == TRX_ORDERED_COMMIT);
    const bool goes_on = trx->state == TRX_EXECUTING || trx->state == TRX_REPLICATING || trx->state == TRX_CERTIFIED || fragment_commits;
    return goes_on && !trx->must_abort;
}

// The server names its victim by number alone, and the applier of another node's streaming transaction has the number that its origin gave
// it. So the victim may be another one than the transaction found here. The server does not ask twice, and a refused abort leaves DDL
// waiting for ever. So the answer is OK also where the transaction found here is a victim already, or has failed.
wsrep_status_t provider_abort_certification(wsrep_t *w, wsrep_seqno_t bf_seqno, wsrep_trx_id_t victim, wsrep_seqno_t *victim_seqno) {
    struct provider *p = provider_of(w);
    *victim_seqno = WSREP_SEQNO_UNDEFINED;
    struct trx *trx = trx_pin(p, victim);
    if (!trx) {
        conflict_tell_reader(p, victim, bf_seqno);
        return WSREP_OK;
    }
    pthread_mutex_lock(&trx->lock);
    *victim_seqno = trx->seqno;
    const uint64_t connection = trx->connection_id;
    const bool ok = !is_safe_from(p, trx, bf_seqno);
    const bool marks = ok && needs_mark(trx);
    const bool has_fragments = trx->previous_seqno >= 0 && trx->state == TRX_EXECUTING;
    if (marks) {
        trx->must_abort = true;
        trx->aborted_by = bf_seqno;
        // Under its lock: a verdict that fails it meanwhile lets it pass in turn, and there nobody interrupts it for this.
        monitor_interrupt(&p->commit, &trx->commit_waiter);
    }
    pthread_mutex_unlock(&trx->lock);
    if (marks) {
        call_kick(&trx->call);
        passing_call(p->passing, connection, false);
    }
    trx_unpin(p, trx);
    // MariaDB sends no rollback for a victim of DDL, as if the statement met it on every node. But a table that the victim has not changed
    // is locked on this node alone.
    if (marks && has_fragments && guard_runs_statement()) {
        provider_rollback(w, victim, NULL);
    }
    debug_sync(&p->debug_sync, DEBUG_SYNC_ABORT_TRX_END);
    return ok ? WSREP_OK : WSREP_NOT_ALLOWED;
}
