// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

#include "catalog.h"

#include "mariadb/local_query.h"
#include "server.h"
#include "sql/template.h"

#include <stdlib.h>

// The node's global settings must not change an answer.
#define SETTINGS "SET NAMES utf8mb4, lock_wait_timeout = 0, autocommit = 1, group_concat_max_len = 16777216, "

bool catalog_read(struct object_name object, const char *query, struct text *answer) {
    const char *settings = mariadb_variable("transaction_isolation") ? SETTINGS "transaction_isolation = 'READ-COMMITTED'"
                                                                     : SETTINGS "tx_isolation = 'READ-COMMITTED'";
    struct text sql = {0};
    template_fill(query, object.database, object.name, &sql);
    const bool is_read = !sql.failed && local_query_is_possible() && local_query_after(settings, sql.at, answer) && !answer->failed;
    text_free(&sql);
    return is_read;
}

long catalog_ask(struct object_name object, const char *query) {
    struct text answer = {0};
    const long number = catalog_read(object, query, &answer) && answer.length > 0 ? strtol(answer.at, NULL, 10) : CATALOG_UNKNOWN;
    text_free(&answer);
    return number;
}
