// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

// Refuses DDL of MySQL's clients on the table that `carillon alter` changes.
#ifndef CARILLON_MYSQL_LEASED_NAMES_H
#define CARILLON_MYSQL_LEASED_NAMES_H

#include "base/lexer.h"

// Whether DDL on `names`, as in statement.h, may be replicated. If not, the calling client has its error.
bool leased_names_allow(const struct statement *statement, const struct text *names);

#endif
