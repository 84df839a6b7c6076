// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

// The text of a statement that writes rows, which a server logs with binlog_rows_query_log_events. It travels as an annotation of its own,
// since older appliers fail on the server's event.
#ifndef CARILLON_MYSQL_STATEMENT_TEXT_H
#define CARILLON_MYSQL_STATEMENT_TEXT_H

#include "base/text.h"
#include "write_set/binlog.h"

// Adds the annotation for the server's event.
void statement_text_pack(struct bytes event, struct text *annotation);
// False: that event is no such annotation. Else `event` gets the server's event, unless it is NULL.
bool statement_text_unpack(struct bytes annotation, struct text *event);

#endif
