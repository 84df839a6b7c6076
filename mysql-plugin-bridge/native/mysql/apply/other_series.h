// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

// A write set of another series. Its origin refuses what a member could not apply, but this server may have been no member then.
#ifndef CARILLON_MYSQL_OTHER_SERIES_H
#define CARILLON_MYSQL_OTHER_SERIES_H

#include "mysql/server/sql.h"
#include "write_set/binlog.h"

// False: it must not be applied here, and `sql` has the error. A server that is too old for it shuts down, and keeps its position.
bool other_series_may_run(struct sql *sql, const struct query *query, const struct text *annotation, int64_t seqno);
// The same for the rows that follow the annotation.
bool other_series_may_compute(struct sql *sql, const struct text *annotation, int64_t seqno);

#endif
