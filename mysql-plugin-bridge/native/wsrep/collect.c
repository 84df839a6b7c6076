// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

// The server adds keys and rows to a client's transaction.
#include "api.h"
#include "base/provider.h"
#include "guard/guard.h"
#include "key_handlers.h"
#include "mariadb/binlog_cache.h"
#include "mariadb/mixed_mariadb.h"
#include "mariadb/parent_writes.h"
#include "order/trx.h"
#include "rivals.h"
#include "write_set/write_set.h"

static struct trx *attach(struct provider *p, wsrep_ws_handle_t *handle) {
    if (!handle->opaque) {
        handle->opaque = trx_new(p, handle->trx_id, true);
    }
    struct trx *trx = handle->opaque;
    return trx && trx->kind == HANDLE_LOCAL ? trx : NULL;
}

wsrep_status_t provider_append_key(wsrep_t *w, wsrep_ws_handle_t *handle, const wsrep_key_t *keys, size_t count, wsrep_key_type_t type,
                                   wsrep_bool_t copy) {
    (void)copy;
    struct trx *trx = attach(provider_of(w), handle);
    if (!trx) {
        return WSREP_NODE_FAIL;
    }
    // InnoDB adds a table's key in place of those of its rows for a bulk insert. The server adds other keys while it commits.
    const bool is_bulk = count > 0 && keys[0].key_parts_num == WS_KEY_PARTS_MAX - 1 && type == WSREP_KEY_EXCLUSIVE &&
                         guard_inserts_in_bulk();
    trx->fills_in_bulk |= is_bulk;
    if (is_bulk || (count > 0 && keys[0].key_parts_num == WS_KEY_PARTS_MAX)) {
        binlog_cache_follow_rollbacks();
        guard_note_row(&trx->time_zone);
    }
    if (trx->ws.key_count == 0 && trx->lacks_gap_locks_since == INT64_MAX) {
        trx->lacks_gap_locks_since = guard_lacks_gap_locks_since();
    }
    const int64_t drew_after = key_handlers_take_draw();
    trx->drew_keys_after = drew_after < trx->drew_keys_after ? drew_after : trx->drew_keys_after;
    trx_misses_foreign_key(trx); // before it names a further table, whose foreign keys it does know
    const size_t known_names = trx->ws.names.length;
    for (size_t i = 0; i < count; i++) {
        if (keys[i].key_parts_num == WS_KEY_PARTS_MAX && (type == WSREP_KEY_UPDATE || type == WSREP_KEY_EXCLUSIVE)) {
            const wsrep_buf_t *parts = keys[i].key_parts;
            const struct table_name table = {{parts[0].ptr, parts[0].len}, {parts[1].ptr, parts[1].len}};
            trx->has_missed_foreign_key |= parent_write_may_have_missed_key(table);
        }
        if (!(trx->has_mixed_keys ? mixed_append_key : ws_append_key)(&trx->ws, keys[i].key_parts, keys[i].key_parts_num, type)) {
            return WSREP_NODE_FAIL;
        }
    }
    rivals_note_keys(trx, known_names);
    return WSREP_OK;
}

static bool append_events(struct provider *p, struct trx *trx, wsrep_buf_t events) {
    struct text first = {0};
    if (trx->ws.data.length == 0) {
        guard_add_first_events(&trx->ws, &trx->time_zone, &first);
    }
    const bool ok = !first.failed && (first.length == 0 || ws_append_data(&trx->ws, p->spills, first.at, first.length)) &&
                    ws_append_data(&trx->ws, p->spills, events.ptr, events.len);
    text_free(&first);
    return ok;
}

wsrep_status_t provider_append_data(wsrep_t *w, wsrep_ws_handle_t *handle, const wsrep_buf_t *data, size_t count, wsrep_data_type_t type,
                                    wsrep_bool_t copy) {
    (void)copy;
    struct provider *p = provider_of(w);
    struct trx *trx = attach(p, handle);
    if (!trx) {
        return WSREP_NODE_FAIL;
    }
    for (size_t i = 0; i < count; i++) {
        bool ok = true;
        switch (type) {
        case WSREP_DATA_ORDERED: ok = append_events(p, trx, data[i]); break;
        case WSREP_DATA_UNORDERED: break; // nobody takes it: no server gives a call-back for it
        case WSREP_DATA_ANNOTATION: ok = ws_append_annotation(&trx->ws, data[i].ptr, data[i].len); break;
        }
        if (!ok) {
            return WSREP_NODE_FAIL;
        }
    }
    return WSREP_OK;
}
