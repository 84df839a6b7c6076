// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

// DDL of another series of MySQL. Its origin refuses what a member could not apply, but this server may have been no member then.
#ifndef CARILLON_MYSQL_OTHER_SERIES_H
#define CARILLON_MYSQL_OTHER_SERIES_H

#include "mysql/server/sql.h"
#include "write_set/binlog.h"

// False: the statement must not run here, and `sql` has the error. A server that is too old for it shuts down, and keeps its position.
bool other_series_may_run(struct sql *sql, const struct query *query, const struct text *annotation, int64_t seqno);

#endif
