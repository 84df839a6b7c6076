// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

// Functions whose values differ between servers. Each node runs DDL by itself, and would get its own.
#ifndef CARILLON_VARYING_H
#define CARILLON_VARYING_H

#include "base/lexer.h"

// Whether the lexer stands at the call of one.
bool varying_is_called(const struct lexer *lexer);
// The same for those to which MariaDB's guard gives the origin's values.
bool varying_is_made_equal(const struct lexer *lexer);
// The same for the next value of one of MariaDB's sequences.
bool varying_is_next_value(const struct lexer *lexer);
// The same for those that the server lets into generated columns.
bool varying_is_called_in_generator(const struct lexer *lexer);
// The first such call in a write. Its kind is TOKEN_END if there is none.
struct token varying_find(const struct statement *statement);
// Whether the schedule of an event has such a call, or a variable.
bool varying_is_in_schedule(const struct statement *statement);

#endif
