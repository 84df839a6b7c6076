// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

#include "announcement.h"

#include "mysql/node/node.h"
#include "order/trx.h"
#include "wsrep/api.h"
#include "wsrep/commit.h"

int64_t announcement_send(const struct text *fields) {
    struct provider *p = node_provider();
    struct trx *trx = trx_new(p, UINT64_MAX, false);
    if (!trx) {
        return WSREP_SEQNO_UNDEFINED;
    }
    struct text event = {0};
    annotation_add_event(fields, &event);
    wsrep_ws_handle_t handle = {.trx_id = trx->id, .opaque = trx};
    const uint32_t flags = WSREP_FLAG_PA_UNSAFE | WSREP_FLAG_TRX_START | WSREP_FLAG_TRX_END;
    const bool is_certified = !event.failed && ws_append_data(&trx->ws, p->spills, event.at, event.length) &&
                              provider_certify(node_wsrep(), 0, &handle, flags, NULL) == WSREP_OK;
    text_free(&event);
    const int64_t seqno = trx->seqno;
    (seqno < 0 ? trx_release : provider_hand_over)(p, trx);
    return is_certified ? seqno : WSREP_SEQNO_UNDEFINED;
}

bool announcement_read(struct bytes events, struct text *fields) {
    struct bytes event;
    return binlog_next(&events, &event) && events.length == 0 && annotation_read(event, fields);
}
