// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

// Index hints in the definition of a view. The server refuses such a view unless the table has the index.
#ifndef CARILLON_INDEX_HINTS_H
#define CARILLON_INDEX_HINTS_H

#include "base/lexer.h"

// Whether the statement defines a view that has an index hint and may name this table, of whichever database.
bool view_may_hint_index_of(const struct statement *statement, const char *table);

#endif
