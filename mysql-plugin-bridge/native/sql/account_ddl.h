// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

// MySQL logs statements on accounts in its own words, and these do not always mean what the client has said.
#ifndef CARILLON_ACCOUNT_DDL_H
#define CARILLON_ACCOUNT_DDL_H

#include "base/lexer.h"

// The server logs ALTER USER with an empty password or hash as IDENTIFIED WITH 'plugin'. That also expires the password.
// These two read the client's text.
bool account_ddl_empties_password(const struct statement *statement);
bool account_ddl_names_plugin_alone(const struct statement *statement);
// Adds the logged text, with an empty hash behind each plugin that has none.
void account_ddl_add_with_empty_hashes(const struct statement *statement, struct text *to);
// The server logs the names in REQUIRE without escapes. This adds the logged text with escapes, or nothing if it needs none. False: the
// logged text does not have the names that the client has sent.
bool account_ddl_add_with_escaped_names(const struct statement *logged, const struct statement *sent, struct text *to);
// If GRANT gives a privilege both on a table and on its columns, the server logs only the first. This adds the logged text with the
// privileges that the client has sent, or nothing if those name no column.
void account_ddl_add_with_column_privileges(const struct statement *logged, const struct statement *sent, struct text *to);

#endif
