// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

// Statements that every node runs by itself, and that would not do the same on all. These rules run on the origin, before the statement has
// its place in the order.
#ifndef CARILLON_GUARD_STATEMENT_RULES_H
#define CARILLON_GUARD_STATEMENT_RULES_H

#include "base/wsrep_abi.h"
#include "mariadb/query_event.h"

struct provider;

struct proposal {
    struct provider *provider;
    void *session;
    const struct query_event *event;
    const wsrep_key_t *keys;
    size_t key_count;
    void (*catch_up)(struct provider *p); // waits until the server has all that was committed before
    struct text *notes;                   // gets those for completion_add
};

// False: the client has the reason.
bool statement_rules_admit(const struct proposal *proposal);

#endif
