// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

#include "leased_names.h"

#include "base/lease.h"
#include "mysql/node/node.h"
#include "mysql/server/server.h"
#include "sql/index_hints.h"
#include "sql/statement.h"

// The command's own DDL has wsrep_on=OFF and does not come here, so no connection is exempt.
bool leased_names_allow(const struct statement *statement, const struct text *names) {
    const struct provider *p = node_provider();
    for (const char *database = NULL, *table = NULL; p && names_next(names, &database, &table);) {
        if (lease_refuses(p->lease, 0, database, table)) {
            server_raise(ER_ERROR_DURING_COMMIT, LEASE_REFUSAL, database, table);
            return false;
        }
    }
    // The names of a view do not include its tables.
    struct lease_terms terms;
    if (p && lease_guards(p->lease, 0, &terms) && view_may_hint_index_of(statement, terms.table)) {
        server_raise(ER_ERROR_DURING_COMMIT, LEASE_REFUSAL, terms.database, terms.table);
        return false;
    }
    return true;
}
