// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

#include "mixed_mariadb.h"

#include "base/protections.h"
#include "base/provider.h"
#include "base/symbols.h"
#include "local_query.h"
#include "write_set/binlog.h"
#include "write_set/mixed.h"
#include "write_set/write_set.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

enum { ER_ERROR_DURING_COMMIT = 1180 }; // the one that the server does not replace by its own

static bool append_lanes(struct write_set *ws, const wsrep_buf_t *parts) {
    bool ok = true;
    for (uint8_t lane = 0; ok && lane < MIXED_LANES; lane++) {
        ok = mixed_append_lane(ws, parts[0], parts[1], lane, WSREP_KEY_REFERENCE);
    }
    return ok;
}

// A row's key begins with the number of its index, and servers need not count alike.
static bool append_unique(struct write_set *ws, const wsrep_buf_t *parts, wsrep_key_type_t type) {
    uint8_t *row = malloc(parts[2].len);
    if (!row) {
        return false;
    }
    memcpy(row, parts[2].ptr, parts[2].len);
    *row = KEY_OF_UNIQUE;
    const bool ok = ws_append_key(ws, (wsrep_buf_t[]){parts[0], parts[1], {row, parts[2].len}}, 3, type);
    free(row);
    return ok;
}

bool mixed_append_key(struct write_set *ws, const wsrep_buf_t *parts, size_t count, wsrep_key_type_t type) {
    const uint32_t names = ws->table_count;
    const bool is_unique = count > 2 && parts[2].len > 0 && *(const uint8_t *)parts[2].ptr > KEY_OF_UNIQUE;
    return (is_unique ? append_unique(ws, parts, type) : ws_append_key(ws, parts, count, type)) &&
           (count < 2 || ws->table_count == names || append_lanes(ws, parts));
}

// NULL, or why not; that may stand in `reason`.
static const char *refusal(struct provider *p, const struct write_set *ws, uint32_t flags, char reason[MIXED_REASON_BYTES]) {
    const uint32_t whole = WSREP_FLAG_TRX_START | WSREP_FLAG_TRX_END;
    if (flags & WSREP_FLAG_ROLLBACK) {
        return NULL;
    }
    if (flags & WSREP_FLAG_ISOLATION) {
        return MIXED_NO_DEFINITIONS ". With wsrep_on=OFF a statement runs on this server alone";
    }
    if ((flags & whole) != whole) {
        return "MySQL nodes apply no fragments of transactions: SET wsrep_trx_fragment_size = 0";
    }
    struct bytes rest = {ws->data.at, ws->data.length};
    for (struct bytes event; binlog_next(&rest, &event);) {
        struct table_map map;
        if (binlog_type(event) == BINLOG_TABLE_MAP && binlog_read_table_map(event, &map)) {
            if (protection_is_off(PROTECTION_MIXED_CLUSTER)) {
                return "This build of MariaDB does not let Carillon check whether MySQL nodes can apply these rows: write on another node";
            }
            if (local_query_is_possible() && !mixed_may_write(p, &map, local_query, reason)) {
                return reason;
            }
        } else if (!binlog_is_rows_v1(event) && !binlog_is_remark(event)) {
            snprintf(reason, MIXED_REASON_BYTES, "MySQL nodes apply plain rows only, and no event of type %d: set binlog_format=ROW and "
                     "log_bin_compress=OFF", (int)binlog_type(event));
            return reason;
        }
    }
    return NULL;
}

bool mixed_admit(struct provider *p, const struct write_set *ws, uint32_t flags) {
    char reason[MIXED_REASON_BYTES];
    const char *why = refusal(p, ws, flags, reason);
    if (why) {
        void (*raise_error)(unsigned error, const char *format, unsigned long flags, ...);
        *(void **)&raise_error = symbol_address(SYMBOL_MY_PRINTF_ERROR);
        // A fragment is sent in a session of the server's own, whose errors no client sees.
        if (raise_error && flags & (WSREP_FLAG_TRX_END | WSREP_FLAG_ISOLATION)) {
            raise_error(ER_ERROR_DURING_COMMIT, "%s", 0, why);
        } else {
            provider_log(p, WSREP_LOG_WARN, "A write set is refused: %s", why);
        }
    }
    return !why;
}
