// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

// Each node keeps the rows of a table without a primary key in the order in which it has got them. DDL that numbers rows, or computes a
// value for each, needs one order. The origin lists its rows by their hashes, and every node ranks its own rows by that list.
#ifndef CARILLON_ROW_ORDER_H
#define CARILLON_ROW_ORDER_H

#include "base/text.h"

#include <stdint.h>

// The list of so many rows has 64 MB, and a node needs several times as much memory while it reads them.
enum { ROW_ORDER_MAX = 4000000 };

// A template of a query, whose answer is the expression for the hash of a row.
#define ROW_ORDER_HASH                                                                                                                     \
    "SELECT CONCAT('LEFT(MD5(CONCAT(', GROUP_CONCAT('IFNULL(MD5(`', REPLACE(column_name, '`', '``'), '`', "                                \
    "IF(data_type = 'float', ' + 0e0', ''), '), ''-'')' ORDER BY ordinal_position), ')), 16)') FROM information_schema.columns "           \
    "WHERE table_schema = %d AND table_name = %n AND IFNULL(generation_expression, '') = ''"

// The rows of a table, in the order of a scan. It begins with zeros.
struct row_order {
    struct text hashes; // of 64 bits each
};

// `hash` is a value of that expression.
void row_order_add(struct row_order *rows, const char *hash);
size_t row_order_count(const struct row_order *rows);
// Adds the list, which has only hexadecimal digits.
void row_order_write(const struct row_order *rows, struct text *list);
// The rank of each row, from malloc, or NULL without memory. Nodes that have the same rows in any order give the same ranks to equal rows.
// Rows that the list lacks come last. The list ends before its first character that is no digit.
uint32_t *row_order_rank(const struct row_order *rows, const char *list);
bool row_order_ascends(const uint32_t *ranks, size_t count);
void row_order_free(struct row_order *rows);

#endif
