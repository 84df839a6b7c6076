// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

// The server logs ALTER USER ... IDENTIFIED BY '' as IDENTIFIED WITH 'plugin'. That is another statement, which also expires the password.
#ifndef CARILLON_ACCOUNT_DDL_H
#define CARILLON_ACCOUNT_DDL_H

#include "base/lexer.h"

// These two read the client's text.
bool account_ddl_empties_password(const struct statement *statement);
bool account_ddl_names_plugin_alone(const struct statement *statement);
// Adds the logged text, with an empty hash behind each plugin that has none.
void account_ddl_add_with_empty_hashes(const struct statement *statement, struct text *to);

#endif
