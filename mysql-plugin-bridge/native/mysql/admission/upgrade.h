// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

// While the group has several series of MySQL, as during an upgrade, strict mode refuses what one of them could not apply.
#ifndef CARILLON_MYSQL_UPGRADE_H
#define CARILLON_MYSQL_UPGRADE_H

#include "base/lexer.h"
#include "mysql/statements/series.h"

// Of this server and the members of the latest primary view.
struct version_range upgrade_versions(void);

// Adds this server's version to an annotation, by which an applier of another series stops before what it cannot apply. False: strict mode
// does not enforce that, and nothing is added.
bool upgrade_add_version(struct text *fields);

// The following tell whether the client may go on. If not, it has its error.

// Of the DDL as the client has sent it, and again as the server has logged it.
bool upgrade_allows_ddl(const struct statement *statement, const char *database);
// Before DDL on accounts runs. It takes an errand.
bool upgrade_allows_accounts(const struct statement *statement);
// Before DDL or OPTIMIZE runs, which may compute a table's expressions anew. It takes an errand.
bool upgrade_allows_rebuild(const struct statement *statement, const char *database);
// `changed_words` are those of the table's expressions, as in series.h.
bool upgrade_allows_expressions(const char *database, const char *table, const struct text *changed_words);
bool upgrade_allows_rows(const char *database, const char *table);

#endif
