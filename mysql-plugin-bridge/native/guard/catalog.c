// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

#include "catalog.h"

#include "mariadb/local_query.h"

#include <stdlib.h>

static void fill_in(struct object_name object, const char *query, struct text *sql) {
    for (const char *at = query; *at; at++) {
        switch (*at == '%' ? *++at : 0) {
        case 'd': text_quote(sql, '\'', object.database); break;
        case 'n': text_quote(sql, '\'', object.name); break;
        case 't':
            text_quote(sql, '`', object.database);
            text_add(sql, ".", 1);
            text_quote(sql, '`', object.name);
            break;
        default: text_add(sql, at, 1);
        }
    }
}

long catalog_ask(struct object_name object, const char *query) {
    struct text sql = {0};
    struct text answer = {0};
    fill_in(object, query, &sql);
    const bool is_known = !sql.failed && local_query_is_possible() &&
                          local_query_after("SET NAMES utf8mb4, lock_wait_timeout = 0", sql.at, &answer) && !answer.failed &&
                          answer.length > 0;
    const long number = is_known ? strtol(answer.at, NULL, 10) : CATALOG_UNKNOWN;
    text_free(&sql);
    text_free(&answer);
    return number;
}
