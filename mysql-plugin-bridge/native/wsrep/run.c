// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

#include "run.h"

#include "applier.h"
#include "base/provider.h"
#include "batch_turn.h"
#include "ddl_waits.h"
#include "log_once.h"
#include "logged_batch.h"
#include "mariadb/batch_proof.h"
#include "mariadb/commit_settings.h"
#include "order/event.h"
#include "order/feed.h"
#include "order/hold.h"
#include "retry.h"
#include "session/status.h"
#include "watch.h"
#include "write_set/batch.h"

static struct bytes events_of(const struct event *member) { return (struct bytes){member->data, member->data_length}; }

static bool joins_batch(struct provider *p, const struct event *member) {
    return batch_admits(events_of(member)) && batch_proof_covers(p->batch_proof, events_of(member)) &&
           (!server_has_binlog() || logged_batch_add(p, member));
}

// The event that stands for the longest batch that begins with `first`, without its data. It may have fewer than two members.
static struct event outline_batch(struct provider *p, const struct event *first) {
    struct event batch = {.flags = WSREP_FLAG_TRX_START | WSREP_FLAG_TRX_END, .certified = true, .depends_on = WSREP_SEQNO_UNDEFINED};
    for (const struct event *member = first; member; member = member->next) {
        if (member->certified && !joins_batch(p, member)) {
            break;
        }
        const int64_t need = member->depends_on > member->isolated ? member->depends_on : member->isolated;
        batch.depends_on = need > batch.depends_on ? need : batch.depends_on;
        // The batch's seqno is the XID of its last transaction in a binary log, so there it ends with a member that commits.
        if (member->certified || !server_has_binlog()) {
            batch.seqno = member->seqno;
            batch.stid = member->stid;
            batch.members = (uint32_t)(member->seqno - first->seqno + 1);
            batch.commits += member->certified;
        }
    }
    if (batch.depends_on >= first->seqno) {
        batch.depends_on = first->seqno - 1; // a dependency on another member hides those before the batch
    }
    return batch;
}

static void note_batched(struct provider *p, struct event *first, const struct event *batch) {
    int64_t distances = 0;
    for (struct event *member = first; member && member->seqno <= batch->seqno; member = member->next) {
        member->was_batched = true;
        distances += member->certified ? member->seqno - member->depends_on : 0;
    }
    atomic_fetch_add_explicit(&p->counters->certified, batch->commits, memory_order_relaxed);
    atomic_fetch_add_explicit(&p->counters->deps_distance, distances, memory_order_relaxed);
}

enum attempt { NOT_TRIED, APPLIED, FAILED };

static enum attempt try_batch(struct provider *p, struct event *first, void *recv_ctx) {
    const uint64_t generation = p->batch_proof->generation;
    struct event batch = outline_batch(p, first);
    if (batch.members < 2 || batch.commits == 0 || log_once_last_known(p, batch.seqno) > monitor_reached(&p->apply)) {
        return NOT_TRIED;
    }
    applier_await(p, batch.depends_on, recv_ctx);
    // DDL was among the dependencies, a snapshot has brought some members, or a hold ends between two of them.
    if (generation != p->batch_proof->generation || first->seqno <= monitor_reached(&p->apply) || batch.seqno > hold_limit(p->hold)) {
        return NOT_TRIED;
    }
    for (const struct event *member = first; member && member->seqno <= batch.seqno; member = member->next) {
        if (ddl_stops(p, member)) {
            return NOT_TRIED;
        }
    }
    struct batch rows = {0};
    for (const struct event *member = first; member && member->seqno <= batch.seqno; member = member->next) {
        if (member->certified) {
            batch_add(&rows, events_of(member));
        }
    }
    enum attempt attempt = NOT_TRIED;
    if (batch_finish(&rows)) {
        batch.data = (uint8_t *)rows.data.at;
        batch.data_length = rows.data.length;
        attempt = apply_batch(p, &batch, recv_ctx) ? APPLIED : FAILED;
    }
    batch_free(&rows);
    if (attempt == APPLIED) {
        note_batched(p, first, &batch);
    } else if (attempt == FAILED) {
        provider_log(p, WSREP_LOG_INFO, "Write sets %lld to %lld have failed as one batch, and are applied one by one",
                     (long long)first->seqno, (long long)batch.seqno);
        if (!retry_is_put_off()) {
            batch_proof_give_up(p, "one has failed. A restart of the server allows them again");
        }
    }
    return attempt;
}

void apply_run(struct provider *p, struct event *run, void *recv_ctx) {
    struct applier *applier = applier_of_thread();
    applier->worked_ns = 0;
    int64_t last_seqno = run->seqno;
    bool is_retry = false;
    for (struct event *member = run; member; member = member->next) {
        last_seqno = member->seqno;
        if (!member->was_batched && member->next && batches_are_on(p) && member->seqno < p->lost) {
            is_retry = try_batch(p, member, recv_ctx) == FAILED;
            logged_batch_end(p);
        }
        if (!member->was_batched) {
            apply_or_fail(p, member, recv_ctx);
            logged_batch_end(p);
        }
        if (is_retry) {
            debug_sync(&p->debug_sync, DEBUG_SYNC_BATCH_MEMBER_RETRIED);
        }
    }
    const int64_t pace_ns = applier->worked_ns / (last_seqno - run->seqno + 1);
    const bool are_batches = batches_are_on(p);
    // A commit costs more with a binary log, so a batch may take twice as long there.
    feed_run_done(p, run, are_batches && server_has_binlog() ? pace_ns / 2 : pace_ns, are_batches);
}
