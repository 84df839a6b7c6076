// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

// What a client's DDL touches, spelled as the server spells it.
#ifndef CARILLON_MYSQL_NAMES_H
#define CARILLON_MYSQL_NAMES_H

#include "kinds.h"
#include "mysql/server/server.h"
#include "sql/statement.h"
#include "write_set/binlog.h"

// The statement in UTF-8; in `converted` where it was not.
struct statement names_readable(struct bytes text, const CHARSET *charset, uint64_t sql_mode, struct text *converted);
// Adds names as in statement.h: the tables and databases whose writers the statement is ordered against, as kinds.h lists them.
// It may ask the server by an errand; `names` has failed if there is no answer.
void names_of_ddl(enum statement_kind kind, const struct statement *statement, const char *database, struct text *names);
// The database in which the session's running statement looks for its tables; empty if there is none. False: there is no answer.
bool names_current_database(uint64_t thread_id, char database[NAME_BYTES]);
// Puts the names into lower case if the server does.
void names_fold(struct text *names);

#endif
