// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

// The values that ALTER TABLE has computed. The table's definitions from before and after the statement tell which those may be.
#ifndef CARILLON_DIGEST_COMPUTED_ROWS_H
#define CARILLON_DIGEST_COMPUTED_ROWS_H

#include "definitions.h"

// `before` and `after` are texts of SHOW CREATE TABLE. Nothing may commit to the table meanwhile.
struct rows_digest computed_rows_read(const struct server_reader *reader, const struct statement *statement, struct object table,
                                      const char *before, const char *after);

#endif
