// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

#include "batch_turn.h"

#include "base/provider.h"
#include "logged_batch.h"
#include "mariadb/batch_proof.h"
#include "mariadb/commit_settings.h"
#include "mariadb/saved_state.h"
#include "order/event.h"
#include "order/trx.h"
#include "write_set/batch.h"

bool batches_are_on(struct provider *p) {
    return p->options.batches && p->batch_proof->state == PROOF_HOLDS && (!server_has_binlog() || logged_batches_are_on(p));
}

static void learn(struct provider *p, struct remote *remote) {
    const struct event *event = remote->event;
    const struct bytes events = {event->data, event->data_length};
    if (event->joins_runs && event->certified && p->options.batches && p->batch_proof->state != PROOF_FAILED && batch_admits(events)) {
        remote->is_sampled = batch_proof_learn(p, events);
        if (p->batch_proof->state == PROOF_HOLDS && server_is_committing() && !server_has_changed_for_good()) {
            logged_batch_sample(p, event);
        }
    }
}

void batch_turn_begins(struct provider *p, struct remote *remote) {
    const struct event *batch = remote->event;
    if (!batch->members) {
        learn(p, remote);
    } else if (server_is_committing()) {
        remote->outcome = BATCH_COMMITTING;
        batch_proof_count_commits(p->batch_proof, batch->commits - 1);
        if (server_has_binlog()) {
            logged_batch_commit();
        }
        if (server_has_changed_for_good()) {
            batch_proof_forget_tables(p->batch_proof); // somebody has changed a table on this node only
        }
    } else {
        remote->outcome = BATCH_ROLLED_BACK;
        saved_state_note_false_position(p, batch->seqno);
        debug_sync(&p->debug_sync, DEBUG_SYNC_BATCH_FAILED);
    }
}

bool batch_turn_ends(struct provider *p, struct remote *remote, bool has_error) {
    if (remote->is_sampled) {
        remote->is_sampled = false;
        batch_proof_committed(p);
    }
    if (remote->outcome == BATCH_ROLLED_BACK) {
        debug_sync(&p->debug_sync, DEBUG_SYNC_BATCH_POSITION); // it keeps the turn: the error names no member to vote on
    } else if (remote->outcome == BATCH_COMMITTING && !has_error) {
        remote->outcome = BATCH_COMMITTED;
        monitor_leave_all(&p->commit, remote->seqno, remote->event->seqno);
    }
    return remote->outcome != BATCH_OPEN;
}
