// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

// Plugins, components, loadable functions and files of tablespaces belong to one server. A write set that needs one fails on the others.
#ifndef CARILLON_MYSQL_EXTENSIONS_H
#define CARILLON_MYSQL_EXTENSIONS_H

#include "base/lexer.h"
#include "mysql/statements/kinds.h"

// `replicates` is false for a session with wsrep_on=OFF. False: the client has its error.
bool extensions_allow(enum statement_kind kind, const struct statement *statement, bool replicates);

#endif
