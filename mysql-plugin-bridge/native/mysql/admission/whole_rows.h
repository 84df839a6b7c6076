// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

// Write sets are made of whole rows. So a session logs these whatever it has chosen for binlog_format, binlog_row_image,
// binlog_row_value_options and binlog_transaction_compression. Its own values are back for the statements that may ask for them.
#ifndef CARILLON_MYSQL_WHOLE_ROWS_H
#define CARILLON_MYSQL_WHOLE_ROWS_H

#include "mysql/server/server.h"
#include "mysql/statements/kinds.h"

void whole_rows_command_begins(THD *thread);
// False: the client has its error.
bool whole_rows_statement_begins(THD *thread, const struct audit_query *query, enum statement_kind kind);
void whole_rows_statement_ends(THD *thread, const struct audit_query *query);

#endif
