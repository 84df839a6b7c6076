// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

// The tables of a client's statement, spelled as the server spells them.
#ifndef CARILLON_MYSQL_NAMES_H
#define CARILLON_MYSQL_NAMES_H

#include "binlog.h"
#include "server.h"
#include "statement.h"

// The statement in UTF-8; in `converted` where it was not.
struct statement names_readable(struct bytes text, const CHARSET *charset, uint64_t sql_mode, struct text *converted);
// Adds names as in statement.h.
void names_of_tables(const struct statement *statement, const char *database, struct text *names);

#endif
