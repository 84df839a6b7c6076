// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

// While the group has several series of MySQL, as during an upgrade, strict mode refuses what one of them could not apply.
#ifndef CARILLON_MYSQL_UPGRADE_H
#define CARILLON_MYSQL_UPGRADE_H

#include "base/lexer.h"
#include "mysql/statements/series.h"

// Of this server and the members of the latest primary view.
struct version_range upgrade_versions(void);

// The following tell whether the client may go on. If not, it has its error.

// Of the DDL as the client has sent it, and again as the server has logged it.
bool upgrade_allows_ddl(const struct statement *statement, const char *database);
// Before DDL on accounts runs. It takes an errand.
bool upgrade_allows_accounts(const struct statement *statement);
bool upgrade_allows_rows(const char *database, const char *table);

#endif
