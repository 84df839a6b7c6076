// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

// MySQL logs the head of a new routine in its own words: in utf8mb3, and with backslashes under any sql_mode.
#ifndef CARILLON_ROUTINE_DDL_H
#define CARILLON_ROUTINE_DDL_H

#include "base/lexer.h"

// Adds the logged text with the comment, and the members of a returned ENUM or SET, that the client has sent; nothing if it has neither.
void routine_ddl_add_with_sent_strings(const struct statement *logged, const struct statement *sent, struct text *to);

#endif
