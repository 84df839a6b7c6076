// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

// CREATE TABLE ... SELECT travels as the text that SHOW CREATE TABLE gives for the new table. Modes such as ANSI and ORACLE leave parts
// of the definition out of that text.
#ifndef CARILLON_GUARD_PRINTED_TABLE_H
#define CARILLON_GUARD_PRINTED_TABLE_H

#include "catalog.h"

// Whether the session's statement names such a part.
bool printed_table_loses_option(void *session);
// Whether a column that the statement takes from that table may have one.
bool printed_table_loses_attribute_of(void *session, struct object_name source);

#endif
