// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

#include "confirmation.h"

#include "digest/outcome.h"
#include "mysql/commit/ddl_outcome.h"
#include "mysql/node/node.h"
#include "mysql/server/settings.h"
#include "order/success_vote.h"
#include "sql/table_ddl.h"
#include "turns.h"

static bool gives_up(void) { return server.is_killed(server.current_thread()) || !node_is_ready(); }

// The server would release the statement's locks only later, and its table could not be read. A statement with a query keeps them, since
// the server has yet to clean that query up, and needs its tables for that.
static void release_tables(THD *thread, const struct audit_query *query, enum statement_kind kind) {
    const struct statement statement = {query->text ? query->text : "", query->length, server_sql_mode(thread), server.version};
    const bool has_no_query = kind == STATEMENT_TRIGGER || (kind == STATEMENT_TABLE && !table_ddl_read(&statement).selects);
    if (has_no_query && server.close_tables && !server.has_transaction(thread)) {
        server.close_tables(thread);
    }
}

static void explain(void) {
    if (node_provider()->inconsistent) {
        server_raise(ER_ERROR_DURING_COMMIT, "The other nodes have not confirmed this statement, and this node leaves the cluster. Run "
                     "carillon status for the reason, and check on another node whether the statement has taken effect");
    } else {
        server_raise(ER_ERROR_DURING_COMMIT, "This node has committed the statement, but the wait for the other nodes was interrupted. "
                     "Check on another node whether the statement has taken effect");
    }
}

void confirmation_await(THD *thread, const struct audit_query *query, enum statement_kind kind) {
    if (!kind_is_ddl(kind) && kind != STATEMENT_MAINTENANCE) {
        turn_end(thread, query->command);
        return;
    }
    // A change of histograms commits as DDL does, but a node may leave it out.
    const int64_t seqno = kind == STATEMENT_MAINTENANCE ? 0 : ddl_outcome_seqno();
    struct text outcome = {0};
    if (seqno != 0) {
        release_tables(thread, query, kind);
        ddl_outcome_make(0, &outcome);
    } else if (query->status == 0 && ddl_outcome_is_unsent()) {
        release_tables(thread, query, kind);
        if (!ddl_outcome_check_unsent()) {
            server_raise(ER_ERROR_DURING_COMMIT, "This statement cannot be replicated, and has changed only this node, which leaves the "
                         "cluster. Use InnoDB for its tables, and run it on another node");
        }
    }
    ddl_outcome_forget();
    turn_end(thread, query->command);
    const struct own_outcome own = {.seqno = seqno, .bytes = outcome_bytes(&outcome)};
    const enum settlement settlement = own.bytes.length > 0 ? outcome_settle(node_provider(), &own) : OUTCOME_NOT_COMPARED;
    text_free(&outcome);
    if (seqno != 0 && settlement != OUTCOME_AGREES && query->status == 0 && !server.is_replica_thread(thread) &&
        (settlement != OUTCOME_NOT_COMPARED || !success_vote(node_provider(), seqno, gives_up))) {
        explain();
    }
}
