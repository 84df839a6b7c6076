// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

// The clients whose write sets are sent to the group, and are not committed yet.
#ifndef CARILLON_MYSQL_COMMIT_LIST_H
#define CARILLON_MYSQL_COMMIT_LIST_H

#include <stdbool.h>
#include <stdint.h>

struct commit {
    uint32_t thread_id;
    struct trx *trx;
    bool is_definition;
    bool has_unsent_statement;
    bool has_source_gtid;
    struct commit *next;
};

void commits_enlist(struct commit *commit);
// Takes the commit of that session off the list. NULL: it has none.
struct commit *commits_take(uint32_t thread_id);
// Whether that session waits for its verdict, or commits.
bool commits_include(uint32_t thread_id);

#endif
