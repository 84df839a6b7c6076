// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

#include "orphans.h"

#include "base/frames.h"
#include "base/provider.h"
#include "event.h"
#include "feed.h"
#include "session/calls.h"
#include "session/identity.h"
#include "session/post.h"
#include "session/session.h"
#include "trx.h"
#include "write_set/write_set.h"

#include <stdlib.h>

void post_rollback(struct provider *p, uint64_t trx_id, int64_t previous_seqno, wsrep_status_t *status) {
    uint8_t frame[FRAME_HEADER_LENGTH + WS_HEADER_LENGTH];
    const struct write_set empty = {0};
    const struct ws_header header = {.flags = WSREP_FLAG_ROLLBACK | WSREP_FLAG_PA_UNSAFE,
                                     .trx_id = trx_id,
                                     .last_seen = monitor_reached(&p->apply),
                                     .previous_seqno = previous_seqno};
    frame_header(frame, sizeof frame, FRAME_POST, 0);
    ws_write_header(&empty, &header, frame + FRAME_HEADER_LENGTH);
    const bool posted = session_post(p, frame, sizeof frame);
    if (status) {
        *status = posted ? WSREP_OK : WSREP_TRX_FAIL;
    }
}

struct event *own_event(struct write_set *ws, const wsrep_trx_meta_t *meta, uint32_t flags, bool conflict) {
    struct event *event = event_new_write_set((struct bytes){ws->names.at, ws->names.length}, 0);
    if (event) {
        event->after = meta->gtid.seqno - 1;
        event->ordered = true;
        event->seqno = meta->gtid.seqno;
        event->depends_on = meta->depends_on;
        event->isolated = WSREP_SEQNO_UNDEFINED;
        event->flags = flags;
        event->certified = !conflict;
        event->stid = meta->stid;
        event_take(event, &ws->data); // mapped before it was sent
    }
    return event;
}

bool give_place_back(struct provider *p, const struct trx *trx, int64_t seqno) {
    const wsrep_trx_meta_t meta = {.gtid.seqno = seqno,
                                   .stid = {.node = session_id(p->session), .trx = trx->id, .conn = trx->connection_id},
                                   .depends_on = seqno - 1};
    struct event *event = own_event(&(struct write_set){0}, &meta, WSREP_FLAG_TRX_START | WSREP_FLAG_TRX_END, true);
    if (event) {
        feed_push(p, event);
    }
    return event != NULL;
}

void orphan_verdict(struct provider *p, struct orphan *orphan, int64_t seqno, int64_t depends_on, bool conflict) {
    const bool whole = orphan->flags & WSREP_FLAG_TRX_END;
    const wsrep_trx_meta_t meta = {.gtid.seqno = seqno,
                                   .stid = {.node = session_id(p->session), .trx = orphan->trx_id, .conn = orphan->connection_id},
                                   .depends_on = depends_on};
    struct event *event = whole ? own_event(&orphan->ws, &meta, orphan->flags, conflict) : NULL;
    if (event) {
        feed_push(p, event);
    } else {
        // The client of a fragment was told that it failed: the other nodes roll back what they have of it.
        atomic_store(&p->session->received, seqno);
        feed_leave(p, seqno, p->feed->orders);
        if (!conflict) {
            post_rollback(p, orphan->trx_id, seqno, NULL);
        }
    }
    ws_free(&orphan->ws);
    free(orphan);
}
