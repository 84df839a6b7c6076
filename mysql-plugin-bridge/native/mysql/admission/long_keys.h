// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

// Without a strict sql_mode the server shortens a key that is too long, and warns of that. If the key is an expression, each server that
// later uses the table crashes. The new definition cannot be read before its commit, so that warning is the only sign.
#ifndef CARILLON_MYSQL_LONG_KEYS_H
#define CARILLON_MYSQL_LONG_KEYS_H

#include "mysql/server/server.h"
#include "sql/table_ddl.h"

// Call it last before DDL on these tables runs. False: the client has its error.
bool long_keys_watch(THD *thread, const struct table_ddl *ddl, const struct text *tables);
// Call it before that DDL commits. False: the client has its error.
bool long_keys_allow(THD *thread);

#endif
