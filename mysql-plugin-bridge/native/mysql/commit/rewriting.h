// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

// The server logs some DDL in its own words, wholly or in part, and these do not always mean what the client has said.
#ifndef CARILLON_MYSQL_REWRITING_H
#define CARILLON_MYSQL_REWRITING_H

#include "mysql/server/server.h"
#include "mysql/statements/kinds.h"
#include "write_set/binlog.h"

// At the commit of that DDL. Adds the fields of an annotation, and an event that travels instead if the logged text needs a correction.
// Where neither helps, `fields` has failed and the client has its error.
void rewriting_correct(THD *thread, enum statement_kind kind, struct bytes event, struct text *fields, struct text *corrected_event);

#endif
