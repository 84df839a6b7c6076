// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

// Runs another node's DDL in an applier's session.
#ifndef CARILLON_MYSQL_DEFINITION_H
#define CARILLON_MYSQL_DEFINITION_H

#include "base/lexer.h"
#include "mysql/server/sql.h"
#include "write_set/binlog.h"

struct statement definition_statement(const struct query *query);

// The steps, in their order. After a failure see sql->error.
bool definition_imitate_session(struct sql *sql, const struct query *query);
bool definition_run(struct sql *sql, const struct query *query, const struct text *annotation, int64_t seqno);
// After the commit of CREATE TABLE ... SELECT, while the session is still like the origin's.
bool definition_drop_implied_defaults(struct sql *sql, const struct query *query, const struct text *annotation);
// When the session has its own settings again.
bool definition_grant_to_creator(struct sql *sql, const struct text *annotation);

#endif
