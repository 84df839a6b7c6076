// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

// Which tables a statement writes rows to, as opposed to those that it only reads. Where there is doubt, a table too many is named.
#ifndef CARILLON_WRITTEN_TABLES_H
#define CARILLON_WRITTEN_TABLES_H

#include "base/lexer.h"

// Adds names as in statement.h: the tables and views that INSERT, REPLACE, LOAD, UPDATE or DELETE names as its targets. What triggers,
// functions and cascades write is not among them. False: it is another statement.
bool written_tables_add(const struct statement *statement, const char *database, struct text *names);

#endif
