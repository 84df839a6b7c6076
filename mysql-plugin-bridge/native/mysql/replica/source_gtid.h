// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

// A transaction of the cluster's source keeps its GTID on every node: docs/internals/mysql-replica.md. Its write set begins with that GTID.
#ifndef CARILLON_MYSQL_SOURCE_GTID_H
#define CARILLON_MYSQL_SOURCE_GTID_H

#include "base/text.h"
#include "mysql/server/server.h"
#include "write_set/binlog.h"

enum { GTID_BYTES = 96 }; // uuid, tag and number, with their colons and a zero

// The session's gtid_next. False: that is no GTID, or the server does not tell.
bool source_gtid_of_session(THD *thread, char gtid[GTID_BYTES]);

void source_gtid_add_event(const char *gtid, struct text *event);
// Takes that event from the front of `events`. False: they begin with another one, and stay as they are.
bool source_gtid_take_event(struct bytes *events, char gtid[GTID_BYTES]);

#endif
