// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

// The text of SHOW CREATE TABLE.
#ifndef CARILLON_DIGEST_SHOWN_TABLE_H
#define CARILLON_DIGEST_SHOWN_TABLE_H

#include "base/lexer.h"

// Goes through the columns, indexes and constraints. `part` is all zero at first. False at the end.
bool shown_table_next_part(const char *shown, struct statement *part);
static inline bool shown_part_is_column(const struct statement *part) { return *part->text == '`'; }
// Whether the table's options have this text. A view has none.
bool shown_table_has_option(const char *shown, const char *option);
// The hash leaves out what equal tables may differ in: the next AUTO_INCREMENT value, the order of indexes, and the number of partitions
// that each server adds by itself.
uint64_t shown_table_hash(const char *shown, bool has_collations);

#endif
