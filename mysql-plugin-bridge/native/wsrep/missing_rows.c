// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

#include "missing_rows.h"

#include "base/provider.h"
#include "base/symbols.h"
#include "order/event.h"
#include "order/votes.h"
#include "session/session.h"
#include "write_set/binlog.h"

#include <pthread.h>

static struct {
    void *(*session)(void);
    char (*has_ignored_error)(const void *session);
    void (*set_ignored_error)(void *session, char has);
    bool is_found;
} server;

static void find_symbols(void) {
    server.is_found = symbol_bind(&server.session, SYMBOL_CURRENT_THD) &&
                      symbol_bind(&server.has_ignored_error, SYMBOL_WSREP_THD_HAS_IGNORED_ERROR) &&
                      symbol_bind(&server.set_ignored_error, SYMBOL_WSREP_THD_SET_IGNORED_ERROR);
}

// If a trigger BEFORE DELETE deletes the row's parent, the cascade takes the row, and the origin logs its deletion nevertheless. Then equal
// nodes miss that row, too.
static bool may_have_cascaded(struct bytes events) {
    bool has_deleted = false;
    uint64_t table_id = 0;
    struct rows rows;
    for (struct bytes event; binlog_next(&events, &event);) {
        if (!binlog_is_any_rows_v1(event) || !binlog_read_rows(event, &rows)) {
            continue;
        }
        if (binlog_plain_type(event) == BINLOG_DELETE_V1) {
            if (has_deleted && rows.table_id != table_id) {
                return true;
            }
            has_deleted = true;
            table_id = rows.table_id;
        }
        has_deleted &= !(event.at[ROWS_FLAGS_OFFSET] & ROWS_END_STATEMENT);
    }
    return false;
}

void missing_rows_judge(struct provider *p, const struct event *event, bool is_committed) {
    static pthread_once_t looked_for = PTHREAD_ONCE_INIT;
    pthread_once(&looked_for, find_symbols);
    void *session = server.is_found ? server.session() : NULL;
    if (!session || !server.has_ignored_error(session)) {
        return;
    }
    server.set_ignored_error(session, false);
    // A restore has no sidecar that takes outcomes. It must replay what the nodes of release 1.0.0 have passed over.
    if (is_committed && p->session->takes_outcomes && !may_have_cascaded((struct bytes){event->data, event->data_length})) {
        const int64_t first = event_first_seqno(event);
        node_differs(p, first, "write set %lld%s deletes a row that this node lacks; the server's log names its table", (long long)first,
                     first < event->seqno ? ", or another one of its batch," : "");
    }
}
