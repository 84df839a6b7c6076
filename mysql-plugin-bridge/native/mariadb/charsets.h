// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

// Converts texts between a client's character set and UTF-8. A character set is given by the number of one of its collations.
#ifndef CARILLON_CHARSETS_H
#define CARILLON_CHARSETS_H

#include "base/lexer.h"

// The result lies in `room`, unless it is the statement itself.
struct statement charsets_to_utf8(struct statement statement, unsigned charset, struct text *room);
// Adds a text that is in UTF-8. False: the character set lacks one of its characters.
bool charsets_add_from_utf8(const char *text, size_t length, unsigned charset, struct text *to);

#endif
