// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

#include "created_check.h"

#include "base/provider.h"
#include "ddl_check.h"
#include "digest/outcome.h"
#include "guard/guard.h"
#include "guard/printed_table.h"
#include "mariadb/query_event.h"
#include "order/ddl_gate.h"

// Of the client's thread, from its commit to the end of its statement.
static _Thread_local struct text committed_definition;
static _Thread_local int64_t committed_seqno;

void created_check_applied(struct provider *p, int64_t seqno, struct bytes events) {
    if (has_plugin() || !printed_table_is_in(events)) {
        return;
    }
    struct text outcome = {0};
    ddl_check_add_created_table(p, events, true, &outcome);
    if (outcome_bytes(&outcome).length > 0) {
        outcome_settle(p, &(struct own_outcome){.seqno = seqno, .bytes = outcome_bytes(&outcome)});
    }
    text_free(&outcome);
}

// The server holds the session's mutex here, so nothing may wait for the group.
void created_check_committed(struct provider *p, int64_t seqno, struct bytes events, bool is_replayed) {
    struct query_event definition;
    if (has_plugin() || !printed_table_read(events, &definition)) {
        return;
    }
    text_clear(&committed_definition);
    text_add(&committed_definition, definition.event.at, definition.event.length);
    committed_seqno = seqno;
    if (is_replayed || !guard_completes_created_table()) {
        created_check_end(p, false); // the other nodes wait for an outcome
    }
}

// This node's order has gone on since the commit, so what it reads counts only if no further DDL has begun.
void created_check_end(struct provider *p, bool is_complete) {
    const struct bytes events = outcome_bytes(&committed_definition);
    if (events.length == 0) {
        return;
    }
    struct text outcome = {0};
    if (is_complete) {
        ddl_check_add_created_table(p, events, true, &outcome);
    }
    const bool is_read = is_complete && ddl_gate_last_ddl(p) <= committed_seqno;
    if (!is_read) {
        text_free(&outcome);
        ddl_check_add_created_table(p, events, false, &outcome);
    }
    const struct own_outcome own = {.seqno = committed_seqno, .bytes = outcome_bytes(&outcome)};
    if (own.bytes.length > 0 && is_read) {
        outcome_settle(p, &own);
    } else if (own.bytes.length > 0) {
        outcome_offer(p, &own);
    }
    text_free(&outcome);
    text_free(&committed_definition);
}
